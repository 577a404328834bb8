import { expect } from '@jest/globals';
import { createClient, createCluster, RESP_TYPES } from 'redis';
import type { RedisClientType } from 'redis';

/** What the plain client and the cluster client of node-redis have in common, in both protocols. */
type Client = Pick<
  RedisClientType,
  'json' | 'bf' | 'del' | 'withTypeMapping' | 'connect' | 'destroy'
>;

export interface Route {
  readonly port: number;
  readonly RESP: 2 | 3;
  readonly isCluster: boolean;
}

/** Runs the action with a client of node-redis that lives only that long. */
export async function withNodeRedis(
  { port, RESP, isCluster }: Route,
  action: (client: Client) => Promise<unknown>,
): Promise<void> {
  const url = `redis://127.0.0.1:${port}`;
  const created = isCluster
    ? createCluster({ RESP, rootNodes: [{ url }] })
    : createClient({ RESP, url });
  // A command that meets an error is rejected too.
  created.on('error', () => undefined);
  const client = created as unknown as Client;
  await client.connect();
  try {
    await action(client);
  } finally {
    client.destroy();
  }
}

/** Calls every method of `client.json` and `client.bf`, on keys with this hash tag. */
export async function expectJsonAndBloom(route: Route, tag: string): Promise<void> {
  await withNodeRedis(route, async (client) => {
    const keys = ['json', 'other', 'bloom', 'copy', 'fixed'].map((name) => `{${tag}}:${name}`);
    await client.del(keys);
    await expectJson(client, route, `{${tag}}:json`, `{${tag}}:other`);
    await expectBloom(client, `{${tag}}:bloom`, `{${tag}}:copy`, `{${tag}}:fixed`);
  });
}

async function expectJson({ json }: Client, { RESP }: Route, key: string, other: string) {
  const document = { name: 'kiwi 🥝', count: 1, ripe: true, tags: ['a'], box: { count: 'few' } };
  const tags = { path: '$.tags' };
  expect(await json.get(key)).toBeNull();
  expect(await json.set(key, '$', document, { condition: 'XX' })).toBeNull();
  expect(await json.set(key, '$', document, { condition: 'NX' })).toBe('OK');
  expect(await json.get(key)).toEqual(document);
  expect(await json.get(key, { path: ['$.ripe', '$..count'] })).toEqual({
    '$.ripe': [true],
    '$..count': [1, 'few'],
  });
  expect(await json.type(key)).toBe('object');
  expect(await json.type(key, { path: '$..count' })).toEqual(['integer', 'string']);
  expect(await json.type(other)).toBeNull();
  expect(await json.debugMemory(key)).toBeGreaterThan(0);

  expect(await json.arrAppend(key, '$.tags', 'c', { d: null })).toEqual([3]);
  expect(await json.arrInsert(key, '.tags', 1, 'b')).toBe(4);
  expect(await json.arrIndex(key, '$.tags', 'c')).toEqual([2]);
  expect(await json.arrIndex(key, '.tags', 'c', { range: { start: 0, stop: 2 } })).toBe(-1);
  expect(await json.arrPop(key, tags)).toEqual([{ d: null }]);
  expect(await json.arrPop(key, { path: '.tags', index: 0 })).toBe('a');
  expect(await json.arrTrim(key, '$.tags', 1, 1)).toEqual([1]);
  expect(await json.arrLen(key, tags)).toEqual([1]);

  expect(await json.numIncrBy(key, '$..count', 2)).toEqual([3, null]);
  expect(await json.numMultBy(key, '.count', 1.5)).toEqual(RESP === 2 ? 4.5 : [4.5]);
  expect(await json.strAppend(key, 'er', { path: '$..count' })).toEqual([null, 5]);
  expect(await json.strLen(key, { path: '.box.count' })).toBe(5);
  expect(await json.toggle(key, '$.ripe')).toEqual([0]);
  expect(await json.objKeys(key)).toEqual(Object.keys(document));
  expect(await json.objLen(key, { path: '$.box' })).toEqual([1]);

  expect(await json.merge(key, '$', { box: { size: 2 } })).toBe('OK');
  const items = [
    { key, path: '$.box.size', value: 3 },
    { key: other, path: '$', value: { box: 'none' } },
  ];
  expect(await json.mSet(items)).toBe('OK');
  expect(await json.mGet([key, other, `${other}-missing`], '$.box')).toEqual([
    [{ count: 'fewer', size: 3 }],
    ['none'],
    null,
  ]);
  expect(await json.clear(key, { path: '$.box' })).toBe(1);
  expect(await json.forget(key, { path: '$.name' })).toBe(1);
  expect(await json.get(key)).toEqual({ count: 4.5, ripe: false, tags: ['c'], box: {} });
  expect(await json.del(other)).toBe(1);
  await expect(json.arrAppend(other, '$', 1)).rejects.toThrow("key that doesn't exist");
}

async function expectBloom(client: Client, key: string, copy: string, fixed: string) {
  const { bf } = client;
  expect(await bf.reserve(key, 0.001, 2, { EXPANSION: 3 })).toBe('OK');
  await expect(bf.reserve(key, 0.001, 2)).rejects.toThrow('item exists');
  expect([await bf.add(key, 'a'), await bf.add(key, 'a')]).toEqual([true, false]);
  expect(await bf.mAdd(key, ['a', 'b', 'c'])).toEqual([false, true, true]);
  expect([await bf.exists(key, 'c'), await bf.exists(key, 'd')]).toEqual([true, false]);
  expect(await bf.card(key)).toBe(3);
  expect({ ...(await bf.info(key)) }).toEqual({
    Capacity: 8,
    Size: expect.any(Number),
    'Number of filters': 2,
    'Number of items inserted': 3,
    'Expansion rate': 3,
  });

  await expect(bf.insert(fixed, 'a', { NOCREATE: true })).rejects.toThrow('not found');
  const settings = { CAPACITY: 2, ERROR: 0.001, NONSCALING: true };
  expect(await bf.insert(fixed, ['a', 'b'], settings)).toEqual([true, true]);
  await expect(bf.add(fixed, 'c')).rejects.toThrow('full');

  const binary = client.withTypeMapping({ [RESP_TYPES.BLOB_STRING]: Buffer }).bf;
  let part = await binary.scanDump(key, 0);
  for (; part.iterator !== 0; part = await binary.scanDump(key, part.iterator)) {
    expect(await bf.loadChunk(copy, part.iterator, part.chunk)).toBe('OK');
  }
  expect(await bf.mExists(copy, ['a', 'c', 'd'])).toEqual([true, true, false]);
}
