/** What a waiter's next call depends on. */
interface Turn {
  key: string;
  /** Its number, from 0. */
  waiter: number;
  timeoutMs: number;
  /** How many elements all waiters have got. */
  served: number;
}

/** A way to wait. The words of a command are separated by blanks. */
export interface Kind {
  wait(turn: Turn): string;
  setUp(key: string): string[];
  /** Changes the key, and gives the waiters nothing. */
  change(key: string): string[];
  /** Has something for one waiter. */
  serve(key: string, served: number): string;
  isKiwiOnly?: boolean;
}

/** @param add a command that adds an element to `$key` */
const collection =
  (add: string) =>
  (wait: string, isKiwiOnly = false): Kind => ({
    wait: ({ key, timeoutMs }) =>
      wait.replaceAll('$key', key).replace('$seconds', `${timeoutMs / 1000}`),
    setUp: () => [],
    change: (key) => ['MULTI', add.replace('$key', key), `DEL ${key}`, 'EXEC'],
    serve: (key) => add.replace('$key', key),
    isKiwiOnly,
  });
const list = collection('RPUSH $key job');
const sortedSet = collection('ZADD $key 1 job');

/** A stream with one pending entry. */
const stream = (wait: Kind['wait']): Kind => ({
  wait,
  setUp: (key) => [
    `XADD ${key} 1 job 1`,
    `XGROUP CREATE ${key} g 0`,
    `XREADGROUP GROUP g busy STREAMS ${key} >`,
  ],
  change: (key) => [`XCLAIM ${key} g busy 0 1 JUSTID`],
  serve: (key, served) => `XADD ${key} ${served + 2} job 1`,
});

const groupRead = ({ waiter, timeoutMs }: Turn) =>
  `XREADGROUP GROUP g c${waiter} BLOCK ${timeoutMs}`;

export const kinds: Record<string, Kind> = {
  blpop: list('BLPOP $key $seconds'),
  brpop: list('BRPOP $key $seconds'),
  blmpop: list('BLMPOP $seconds 1 $key LEFT'),
  blmove: list('BLMOVE $key $key:taken LEFT RIGHT $seconds'),
  brpoplpush: list('BRPOPLPUSH $key $key:taken $seconds'),
  blmovem: list('BLMOVEM $key $key:taken LEFT RIGHT $seconds EXACTLY 1 BULK', true),
  bzpopmin: sortedSet('BZPOPMIN $key $seconds'),
  bzpopmax: sortedSet('BZPOPMAX $key $seconds'),
  bzmpop: sortedSet('BZMPOP $seconds 1 $key MIN'),
  bzmove: sortedSet('BZMOVE $key $key:taken MIN $seconds', true),
  // An entry is for every reader below its id, so all but one wait for later ids.
  xread: stream(
    ({ key, waiter, timeoutMs, served }) =>
      `XREAD BLOCK ${timeoutMs} STREAMS ${key} ${waiter === 0 ? served + 1 : 1e9 + waiter}`,
  ),
  xreadgroup: stream((turn) => `${groupRead(turn)} STREAMS ${turn.key} >`),
  claim: stream((turn) => `${groupRead(turn)} CLAIM 600000 STREAMS ${turn.key} >`),
  feed: {
    wait: (turn) => `${groupRead(turn)} STREAMS __feed__:${turn.key} >`,
    setUp: (key) => [`FEED CREATE ${key} PREFIX ${key}:`, `XGROUP CREATE __feed__:${key} g $`],
    change: (key) => [`XGROUP SETID __feed__:${key} g $`],
    serve: (key) => `SET ${key}:job 1`,
    isKiwiOnly: true,
  },
};
