import { NameSet } from '@kiwi/datatypes';
import type { Redis } from 'ioredis';
import { connectRedis } from '../redis-connection.ts';
import { parseServerAddress } from '../server-address.ts';
import { databaseSizes, keysPerBatch, readFunctions, readKeys } from './dumped-keys.ts';
import type { ImportRecord, ImportSource } from './import-source.ts';

/** SCAN repeats only keys of its last steps, so the names need not pile up. */
const rememberedKeysMax = 1_000_000;

/** Copies the keys of a running server one by one. Works where replication is forbidden. */
export async function runningRedisSource(url: string): Promise<ImportSource> {
  const redis = await connectRedis(parseServerAddress(url, 6379), 'SOURCE_AUTH');
  const keys = await scannedSource(redis);
  async function* batches(): AsyncGenerator<Iterable<ImportRecord>, void, undefined> {
    yield await readFunctions(redis);
    yield* keys.batches;
  }
  return { ...keys, batches: batches() };
}

/** The keys of a server, without its functions. */
export async function scannedSource(redis: Redis): Promise<ImportSource> {
  const sizes = await databaseSizes(redis);
  const total = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  let seen = 0;
  return {
    batches: batchesOf(redis, [...sizes.keys()], (count) => (seen += count)),
    progress: () => `${Math.floor((100 * seen) / Math.max(1, total))} %`,
    close: () => redis.disconnect(),
  };
}

async function* batchesOf(
  redis: Redis,
  databases: readonly number[],
  onKeys: (count: number) => void,
): AsyncGenerator<readonly ImportRecord[], void, undefined> {
  for (const database of databases) {
    await redis.select(database);
    // SCAN can return a key twice.
    let known = new NameSet();
    let cursor = '0';
    do {
      const [next, found] = await redis.scanBuffer(cursor, 'COUNT', keysPerBatch);
      cursor = next.toString();
      const keys = found
        .map((key) => key.toString('latin1'))
        .filter((key) => !known.has(key) && known.add(key));
      if (known.size > rememberedKeysMax) known = new NameSet(keys);
      // A key may have been deleted since the scan.
      yield (await readKeys(redis, database, keys)).filter(({ kind }) => kind !== 'deletion');
      onKeys(keys.length);
    } while (cursor !== '0');
  }
}
