import type { SeededRandom } from '@kiwi/kernel/testing';

/** An entry of a node, and the time that passes before it. */
export interface WaitingStep {
  readonly node: number;
  readonly afterMs: number;
  readonly lines: readonly string[];
}

/**
 * Entries in which two nodes wait for a few keys and a feed, and change them in many ways.
 * @param isPlain whether each call has only one key, and no CLAIM
 */
export function randomWaits(random: SeededRandom, count: number, isPlain = false): WaitingStep[] {
  const of = <T>(...items: T[]): T => random.pick(items);
  const stream = () => of('s', 's', 't');
  const readable = () => of('s', 's', 't', '__feed__:f');
  const group = () => of('g', 'g', 'g', 'h');
  const consumer = () => of('a', 'b', 'c', 'd');
  const id = () => String(1 + random.below(12));
  const key = () => of('s', 't', 'l', 'm', 'z');
  const list = () => of('l', 'l', 'm', 's');
  const streams = (after: () => string) =>
    !isPlain && random.chance(0.2) ? `s t ${after()} ${after()}` : `${readable()} ${after()}`;
  const groupRead = (block: string) => {
    const options = `${of('', 'COUNT 1 ', 'COUNT 1 ', 'NOACK ')}${block}`;
    const claim = isPlain ? '' : of('', '', 'CLAIM 0 ', 'CLAIM 30 ', 'CLAIM 100 ');
    return `XREADGROUP GROUP ${group()} ${consumer()} ${options}${claim}STREAMS ${streams(() => '>')}`;
  };
  const waits = [
    ...Array.from({ length: 5 }, () => () => groupRead('BLOCK 0 ')),
    () => `XREAD BLOCK 0 STREAMS ${readable()} ${of('$', '$', id())}`,
    () => `${of('BLPOP', 'BRPOP')} ${list()} ${isPlain ? '' : `${list()} `}0`,
    () => `BLMOVE ${list()} ${of('l', 'm')} LEFT RIGHT 0`,
    () => `BLMOVEM l m LEFT RIGHT 0 ${of('EXACTLY', 'COUNT')} ${of(1, 2, 3)} OBO`,
    () => `BZPOPMIN ${of('z', 'z', 'l')} 0`,
  ];
  const changes = [
    ...Array.from({ length: 4 }, () => () => `XADD ${stream()} ${of('0-*', id(), id())} f v`),
    ...Array.from({ length: 3 }, () => () => `XGROUP CREATE ${readable()} ${group()} $ MKSTREAM`),
    () => `XGROUP CREATE s g 0 MKSTREAM`,
    () => `XGROUP SETID ${readable()} ${group()} ${of('0', '$', id())}`,
    () => `XGROUP ${of('DELCONSUMER', 'CREATECONSUMER')} ${readable()} ${group()} ${consumer()}`,
    () => `XCLAIM ${stream()} ${group()} x 0 ${id()} IDLE ${of(0, 20, 500)} FORCE`,
    () => `XNACK ${stream()} ${group()} FAIL IDS 1 ${id()}`,
    () => of(`XACK ${stream()} ${group()} ${id()}`, `XDEL ${stream()} ${id()}`),
    () => of(`XTRIM ${stream()} MAXLEN 0`, `XSETID ${stream()} ${id()}`),
    () => groupRead(''),
    () => `RPUSH ${of('l', 'm')} ${of('1', '1 2')}`,
    () => `ZADD z 1 ${consumer()}`,
    () => of('SET k v', 'SET k v', 'FEED CREATE f PREFIX k MAXAGE 1'),
    () =>
      of(
        `XGROUP DESTROY ${readable()} ${group()}`,
        `DEL ${key()}`,
        `PEXPIRE ${key()} ${of(50, 100_000)}`,
        `RENAME ${key()} ${key()}`,
        `COPY ${stream()} ${stream()} REPLACE`,
        of('SWAPDB 0 1', 'FEED DROP f'),
      ),
  ];
  let lastId = 0;
  const recent = () => Math.max(1, lastId - random.below(6));
  const frames = (): string[] => {
    const kind = random.below(10);
    if (kind < 3) return [`KIWI.BLOCK ${++lastId}`, random.pick(waits)()];
    if (kind < 5) return [`KIWI.${of('TAKE', 'TAKE', 'TIMEOUT', 'UNBLOCK')} ${recent()}`];
    return [random.pick(changes)()];
  };
  return Array.from({ length: count }, () => ({
    node: of(1, 1, 2),
    afterMs: of(0, 1, 10, 40),
    lines: Array.from({ length: of(1, 1, 2, 4) }, frames).flat(),
  }));
}
