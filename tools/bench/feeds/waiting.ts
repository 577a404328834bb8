import { Redis } from 'ioredis';
import { at, times } from '../../common/lists.ts';
import { after } from '../common/command-load.ts';
import { keyOf, randomBelow } from '../common/commands.ts';
import { pause } from '../common/program.ts';
import type { Server } from '../common/server.ts';
import { inTurn, median } from '../common/statistics.ts';
import type { Rounds } from '../common/turns.ts';

const value = 'v'.repeat(100);
const setKey = (client: Redis) => client.set(keyOf(randomBelow(1000)), value);

type Measure<Run> = (connect: () => Redis, hasFeed: boolean, seconds: number) => Promise<Run>;

/** Returns the runs with a feed and those without. The first round only warms the server up. */
export async function inRounds<Run>(
  measure: Measure<Run>,
  { port }: Server,
  { rounds, seconds }: Rounds,
) {
  const runs: Run[][] = [[], []];
  for (let round = 0; round <= rounds; round++) {
    for (const i of inTurn(round, [0, 1])) {
      const clients: Redis[] = [];
      const connect = () => at(clients, clients.push(new Redis({ host: '127.0.0.1', port })) - 1);
      const run = await measure(connect, i === 0, seconds);
      for (const client of clients) client.disconnect();
      if (round > 0) at(runs, i).push(run);
    }
  }
  return runs;
}

/** A function that waits for the next entries of a stream, as the usual loop of a reader does. */
async function readerOf(client: Redis, key: string) {
  let [id] = at(await client.xrevrange(key, '+', '-', 'COUNT', 1), 0);
  return async () => {
    const [, entries] = at((await client.xread('BLOCK', 0, 'STREAMS', key, id)) ?? [], 0);
    [id] = at(entries, -1);
  };
}

/** The time from the sending of a write until a waiting reader has it. */
export async function wakeUp(connect: () => Redis, hasFeed: boolean, seconds: number) {
  const writer = connect();
  const reader = connect();
  const wait = hasFeed ? await readerOf(reader, '__feed__:f') : () => reader.blpop('list', 0);
  const waits = [];
  for (const isOver = after(seconds); !isOver();) {
    const waited = wait();
    await pause(3);
    const startMs = performance.now();
    const written = hasFeed ? setKey(writer) : writer.rpush('list', value);
    await waited;
    waits.push(performance.now() - startMs);
    await written;
  }
  return { ms: median(waits) };
}

/** How many of a thousand waiting readers get a record per second. */
export async function manyReaders(connect: () => Redis, hasFeed: boolean, seconds: number) {
  const writer = connect();
  const key = hasFeed ? '__feed__:f' : 'stream';
  const fields = ['op', 'set', 'key', keyOf(0), 'type', 'string', 'value', value, 'rest', '0'];
  const readers = await Promise.all(times(1000, () => readerOf(connect(), key)));
  const startMs = performance.now();
  let count = 0;
  for (const isOver = after(seconds); !isOver(); count += readers.length) {
    const waits = readers.map((wait) => wait());
    while (!(await writer.info('clients')).includes(`blocked_clients:${readers.length}\r`));
    await Promise.all([hasFeed ? setKey(writer) : writer.xadd(key, '*', ...fields), ...waits]);
  }
  return { rate: (1000 * count) / (performance.now() - startMs) };
}
