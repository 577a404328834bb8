import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { until } from '@kiwi/redis-server/testing';
import { SearchIndex } from '@kiwi/search';
import { countAll, createIndex, SearchServers } from '../testing/search-servers.ts';
import type { Line } from '../testing/search-servers.ts';

const { start, stopAll } = new SearchServers();
afterEach(stopAll);
afterEach(() => void jest.restoreAllMocks());

const mebibyte = 1024 * 1024;
const numbers = (count: number) => Array.from({ length: count }, (_, i) => i);
const loadAll = 'FT.AGGREGATE i * LOAD *';
const paged = 'WITHCURSOR COUNT 20';
const placements = [
  ['in memory', null],
  ['on disk', 0],
] as const;

/** Each way in which a document can change or go. */
const changes: ((key: string) => Line)[] = [
  (key) => `HSET ${key} v changed`,
  (key) => `HINCRBY ${key} v 1`,
  (key) => `HDEL ${key} v`,
  (key) => `HGETDEL ${key} FIELDS 1 v`,
  (key) => `UNLINK ${key}`,
  (key) => `SET ${key} text`,
  (key) => `RENAME ${key} other`,
  (key) => `COPY other ${key} REPLACE`,
  (key) => `MOVE ${key} 1`,
  (key) => `PEXPIRE ${key} 1`,
  (key) => `HPEXPIRE ${key} 1 FIELDS 1 v`,
  (key) => ['EVAL', "redis.call('HSET', KEYS[1], 'v', 'lua')", '1', key],
];

/** It has 5 MiB of hashes: packed ones, and ones on the heap. */
async function withDocuments(options: Parameters<typeof start>[0] = {}) {
  const server = await start(options);
  const { keyspace, memory } = server.context;
  if (options.settings?.storageMemoryBytes === 0) await until(() => keyspace.disk !== null);
  await server.fill(300, (i) => `n ${i} v ${i} pad ${'p'.repeat(i % 5 < 2 ? 9 : 30_000)}`);
  await server.all([createIndex, countAll]);
  const heldBytes = () => (memory.accounts.cursors.measure(), memory.accounts.cursors.bytes);
  const rowsOf = async (line: string) => ((await server.ask(line)) as unknown[]).slice(1);
  return { ...server, heldBytes, rowsOf };
}

describe('a large cursor', () => {
  it.each(placements)('is of one moment after any writes, %s', async (_, storageMemoryBytes) => {
    const server = await withDocuments({ settings: { storageMemoryBytes } });
    const { ask, all, readToEnd, heldBytes, time } = server;
    await all(numbers(20).map((i) => `PEXPIRE d:${260 + i} 5`));
    await all(numbers(20).map((i) => `HPEXPIRE d:${280 + i} 5 FIELDS 1 v`));
    const expected = await server.rowsOf(loadAll);
    const first = await ask(`${loadAll} ${paged}`);
    expect(heldBytes()).toBeLessThan(1.5 * mebibyte);
    await all(numbers(260).map((i) => changes[i % changes.length]?.(`d:${i}`) ?? ''));
    time.wallMs += 5;
    await all(['HSET d:new v 1', countAll, 'FT.DROPINDEX i DD']);
    expect(heldBytes()).toBeGreaterThan(4 * mebibyte);
    expect(await readToEnd(first)).toEqual(expected);
    expect(heldBytes()).toBe(0);
  });

  it('holds only what it sorts by, and gives the rows of the plain query', async () => {
    const { ask, rowsOf, readToEnd, heldBytes } = await withDocuments();
    for (const steps of [
      'LOAD 2 pad v FILTER strlen(@pad)>9 APPLY @v*2 AS w',
      'LOAD 3 pad v n SORTBY 2 @v DESC LIMIT 7 250',
      'LOAD * SORTBY 2 @n DESC MAX 280 FILTER @v%3',
    ]) {
      const first = await ask(`FT.AGGREGATE i * ${steps} ${paged}`);
      expect(heldBytes()).toBeLessThan(1.5 * mebibyte);
      expect(await readToEnd(first)).toEqual(await rowsOf(`FT.AGGREGATE i * ${steps}`));
    }
  });

  it('frees its snapshot after its only page, by DEL, and when it is idle', async () => {
    const { ask, all, heldBytes, time, search } = await withDocuments();
    const [, id] = (await ask(`${loadAll} ${paged}`)) as unknown[];
    await all([`FT.CURSOR DEL i ${id}`, `${loadAll} WITHCURSOR`, `${loadAll} ${paged} MAXIDLE 9`]);
    time.skippedMs += 10;
    search.tick();
    expect(heldBytes()).toBe(0);
  });

  it.each(['FLUSHALL', 'SWAPDB 0 1'])('gets an error after %s, and no new rows', async (line) => {
    const { ask, fill, readToEnd } = await withDocuments();
    const first = await ask(`${loadAll} ${paged}`);
    await ask(line);
    await fill(300);
    await expect(readToEnd(first)).rejects.toThrow('The cursor has ended');
  });

  it('ends when the node needs its memory, and no write is refused', async () => {
    const memoryCapacity = { heapBytes: Infinity, totalBytes: Infinity };
    const { ask, all, context, readToEnd, heldBytes } = await withDocuments({ memoryCapacity });
    const first = await ask(`${loadAll} ${paged}`);
    const { ledger } = context.coordinator.memory;
    memoryCapacity.heapBytes = ledger.data.heapBytes + ledger.otherHeapBytes + 2 * mebibyte;
    const replies = await all(numbers(300).map((i) => `HSET d:${i} v x`));
    context.coordinator.memory.refresh();
    expect(new Set([...replies, await ask('HSET d:0 v y')])).toEqual(new Set([0]));
    expect(heldBytes()).toBeLessThan(2 * mebibyte);
    await expect(readToEnd(first)).rejects.toThrow(/cursor has ended|Cursor not found/);
  });
});

describe('a query under constant writes', () => {
  it.each(placements)('sees one moment while large hashes change, %s', async (_, bytes) => {
    const settings = { storageMemoryBytes: bytes };
    const { ask, all, fill, connect, context } = await start({ stepsPerSlice: 1, settings });
    await until(() => bytes === null || context.keyspace.disk !== null);
    await fill(3000, () => 'v 0');
    const fields = numbers(10_000).map((i) => `field-${i}-of-a-large-hash`);
    await all([createIndex, countAll, ['HSET', 'd:0', ...fields], countAll]);
    const writer = await connect();
    const transfers = numbers(20).map((i) => `HINCRBY d:${i * 150} v ${i === 0 ? -19 : 1}`);
    let isOver = false;
    const writing = (async () => {
      while (!isOver) await writer.all(['MULTI', ...transfers, 'EXEC']);
    })();
    const pins = jest.spyOn(SearchIndex.prototype, 'pin');
    const reply = await ask(`FT.AGGREGATE i * LOAD 1 v GROUPBY 0 REDUCE SUM 1 @v AS sum`);
    isOver = true;
    await writing;
    expect(reply).toEqual([1, ['sum', '0']]);
    // A third attempt would make all other clients wait.
    expect(pins.mock.calls.length).toBeLessThanOrEqual(2);
  });

  it.each(placements)('sees one moment of an index that is always behind, %s', async (_, bytes) => {
    const settings = { storageMemoryBytes: bytes };
    const { all, connect, context, time } = await start({ stepsPerSlice: 1, settings });
    await until(() => bytes === null || context.keyspace.disk !== null);
    await all([createIndex, countAll]);
    let version = 0;
    let isOver = false;
    // Each version has 40 of 50 keys. One more key expires before the next version.
    const write = async () => {
      const n = version + 1;
      const key = (i: number) => `d:${(7 * n + i) % 50}`;
      const lines = numbers(50).map((i) =>
        i < 40 ? `HSET ${key(i)} n ${n} v ${n}` : `DEL ${key(i)}`,
      );
      await all(['MULTI', ...lines, `HSET d:x${n} t x`, `PEXPIRE d:x${n} 1`, 'EXEC']);
      // The transaction runs a millisecond later if a query has used up the present one.
      time.wallMs += 2;
      version = n;
    };
    await write();
    const writing = (async () => {
      while (!isOver) await write();
    })();
    const grouped = 'FT.AGGREGATE i -@t:{x} LOAD 2 n v GROUPBY 2 @n @v REDUCE COUNT 0 AS c';
    const queries = numbers(4).map(async () => {
      const { ask } = await connect();
      for (let round = 0; round < 3; round++) {
        const least = version;
        const reply = (await ask(grouped)) as [number, string[]];
        const n = reply[1][1];
        expect(reply).toEqual([1, ['n', n, 'v', n, 'c', '40']]);
        expect(Number(n)).toBeGreaterThanOrEqual(least);
        expect([[0], [1]]).toContainEqual(await ask('FT.SEARCH i @t:{x} LIMIT 0 0'));
      }
    });
    await Promise.all([writing, Promise.all(queries).finally(() => (isOver = true))]);
  });
});
