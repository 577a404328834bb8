import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { parseServerAddress, RedisClient } from '@kiwi/redis-client';
import { MemoryServer } from '@kiwi/redis-server/testing';
import { scannedSource } from './running-redis-source.ts';

let server: MemoryServer;
const connect = () => RedisClient.connect(parseServerAddress(`127.0.0.1:${server.port}`));

beforeAll(async () => void (server = await MemoryServer.start()));
afterAll(() => server.stop());

/** Scans as a user with these rules, while a key that it may read is added. */
async function omissionsWith(...rules: string[]): Promise<string[]> {
  using admin = await connect();
  await admin.call('FLUSHALL');
  await admin.call('MSET', 'app:1', 'v', 'secret', 'v');
  await admin.call('ACL', 'SETUSER', 'reader', 'reset', 'on', 'nopass', '+@all', ...rules);
  using reader = await connect();
  await reader.call('AUTH', 'reader', 'any');
  const { batches } = await scannedSource(reader);
  await admin.call('SET', 'app:2', 'v');
  const names: string[] = [];
  for await (const batch of batches) {
    for (const record of batch) if (record.kind === 'omission') names.push(record.name);
  }
  return names;
}

it.each(['~app:*', '~[^s]*'])('reports that Kiwi hides keys from a user with %s', async (rule) => {
  expect(await omissionsWith(rule)).toEqual(['the keys of database 0 that SCAN hides']);
});

it.each(['~*', '%R~*'])('reports nothing for a user with %s', async (rule) => {
  expect(await omissionsWith(rule)).toEqual([]);
});
