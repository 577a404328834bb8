import { sleep } from '@kiwi/test-cluster';
import type { Redis } from 'ioredis';
import type { Load } from '../driver/loads.ts';
import { between, exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';
import { longestMs, shortestMs, timed } from '../driver/timing.ts';
import type { Span } from '../driver/timing.ts';

/** The live entries fit into this limit, and all that the cache writes does not. */
export const cacheMaxmemory = '32mb';
/** DBSIZE counts the entries, so they have a database to themselves. */
const database = 9;
const ttlMs = 1000;
const roundMs = 250;
/** Those that begin within one TTL, and an earlier one that was slow. */
const liveRoundsMax = ttlMs / roundMs + 2;
const cleanupMs = 10_000;

/** Clients that wait for each reply need large values to come near the limit. */
function shapeOf({ depth }: Load): { rounds: number; entries: number; bytes: number } {
  if (depth > 1) return { rounds: 100, entries: 5000, bytes: 100 };
  return { rounds: 16, entries: 50, bytes: 56_000 };
}

/** Four times a second, a cache gets new entries that live for one second. */
export const cache: Pattern = async (clients) => {
  const pool = await clients.ioredis({ db: database });
  const { rounds, entries, bytes } = shapeOf(clients.load);
  const value = 'x'.repeat(bytes);
  const written: (Span & { readonly key: string })[] = [];
  let refused = 0;
  let wrongReads = 0;
  let mostKeys = 0;

  for (let round = 0; round < rounds; round++) {
    const pause = sleep(roundMs);
    const keyOf = (i: number): string => clients.key(round * entries + i);
    const write = await timed(() => pool.run(entries, (redis, i) => put(redis, keyOf(i), value)));
    refused += countOf(write.reply, (isStored) => !isStored);
    if (write.reply[0]) written.push({ ...write, key: keyOf(0) });
    const reads = written.slice(-2 * liveRoundsMax).map((one) => isWrong(pool.first, one.key, one));
    const [keys, wrong] = await Promise.all([pool.first.dbsize(), Promise.all(reads), pause]);
    mostKeys = Math.max(mostKeys, keys);
    wrongReads += countOf(wrong, Boolean);
  }

  return [
    exactly('writes refused', refused, 0),
    exactly('early misses and late hits', wrongReads, 0),
    // Redis too deletes expired keys with some delay.
    between('most keys', mostKeys, 0, 2 * liveRoundsMax * entries),
    exactly('keys 10 s after the last expiry', await keysAfter(pool.first, ttlMs + cleanupMs), 0),
  ];
};

/** Returns false if the server has no memory for the entry. */
async function put(redis: Redis, key: string, value: string): Promise<boolean> {
  try {
    await redis.set(key, value, 'PX', ttlMs);
    return true;
  } catch (error) {
    if (error instanceof Error && error.message.startsWith('OOM')) return false;
    throw error;
  }
}

async function isWrong(redis: Redis, key: string, write: Span): Promise<boolean> {
  const read = await timed(() => redis.get(key));
  return read.reply === null ? longestMs(write, read) < ttlMs : shortestMs(write, read) > ttlMs;
}

/** Counts its own pauses, so that a machine that stands still does not use up the time. */
async function keysAfter(redis: Redis, waitMs: number): Promise<number> {
  for (let waitedMs = 0; ; waitedMs += roundMs) {
    const keys = await redis.dbsize();
    if (keys === 0 || waitedMs >= waitMs) return keys;
    await sleep(roundMs);
  }
}
