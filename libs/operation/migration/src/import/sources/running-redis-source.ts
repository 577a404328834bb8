import { NameSet } from '@kiwi/datatypes';
import { operationError, sumOf } from '@kiwi/kernel';
import { RedisClient } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { databaseSizes, hiddenKeys, keysPerBatch, readFunctions, readKeys } from './dumped-keys.ts';
import type { ImportRecord, ImportSource } from './import-source.ts';
import { readIndexes } from './source-indexes.ts';

/** SCAN repeats only keys of its last steps, so the names need not pile up. */
const rememberedKeysMax = 1_000_000;

/** Copies the keys of a running server one by one. Works where replication is forbidden. */
export async function runningRedisSource(address: ServerAddress): Promise<ImportSource> {
  const redis = await RedisClient.connect(address);
  const keys = await scannedSource(redis).catch((error: unknown) => {
    redis.close();
    throw error;
  });
  async function* batches(): AsyncGenerator<Iterable<ImportRecord>, void, undefined> {
    yield await readIndexes(redis);
    yield await readFunctions(redis);
    yield* keys.batches;
  }
  return { ...keys, batches: batches() };
}

/** The keys of a server, without its functions and indexes. */
export async function scannedSource(redis: RedisClient): Promise<ImportSource> {
  const sizes = await databaseSizes(redis);
  const total = sumOf(sizes.values());
  let seen = 0;
  return {
    batches: batchesOf(redis, sizes, (count) => (seen += count)),
    progress: () => `${Math.floor((100 * seen) / Math.max(1, total))} %`,
    close: () => redis.close(),
  };
}

async function* batchesOf(
  redis: RedisClient,
  sizes: ReadonlyMap<number, number>,
  onKeys: (count: number) => void,
): AsyncGenerator<readonly ImportRecord[], void, undefined> {
  for (const database of sizes.keys()) {
    await redis.call('SELECT', String(database));
    // SCAN can return a key twice.
    let known = new NameSet();
    let cursor = '0';
    do {
      const step = await scan(redis, cursor);
      cursor = step.cursor;
      const keys = step.keys.filter((key) => !known.has(key) && known.add(key));
      if (known.size > rememberedKeysMax) known = new NameSet(keys);
      // A key may have been deleted since the scan.
      yield (await readKeys(redis, database, keys)).filter(({ kind }) => kind !== 'deletion');
      onKeys(keys.length);
    } while (cursor !== '0');
    yield await hiddenKeys(redis, database);
  }
}

async function scan(redis: RedisClient, from: string): Promise<{ cursor: string; keys: string[] }> {
  const reply = await redis.call('SCAN', from, 'COUNT', String(keysPerBatch));
  const [cursor, keys] = reply.type === 'array' ? reply.items : [];
  if (cursor?.type !== 'bulk' || keys?.type !== 'array') {
    throw operationError('The reply to SCAN is not a cursor with a list of keys.');
  }
  return {
    cursor: cursor.value,
    keys: keys.items.flatMap((key) => (key.type === 'bulk' ? key.value : [])),
  };
}
