import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { SeededRandom } from '@kiwi/kernel/testing';
import { finish } from '@kiwi/keyspace';
import { until } from '@kiwi/redis-server/testing';
import { parseDefinition, parseQuery, documentOf, SearchIndex } from '@kiwi/search';
import type { Document } from '@kiwi/search';
import { naiveSelect } from '@kiwi/search/testing';
import { countAll, createIndex, SearchServers } from '../testing/search-servers.ts';
import type { Line } from '../testing/search-servers.ts';

const { start, stopAll } = new SearchServers();
afterEach(stopAll);

const mebibyte = 1024 * 1024;
const schema = 'PREFIX 2 d: e: SCHEMA t TAG n NUMERIC w TEXT';
const definition = parseDefinition('i', schema.split(' '));
const queries = ['*', '@t:{a|b}', '@n:[3 7] -@t:{c}', 'a|c'];

const manyWrites = ['MULTI', ...Array.from({ length: 1000 }, (_, i) => `HSET d:${i} t x`), 'EXEC'];

/** Every way in which a key can come, change or go. */
function randomWrites(random: SeededRandom): () => Line[] {
  const below = (count: number) => Math.floor(random.next() * count);
  const pick = <T>(items: readonly T[]) => items[below(items.length)] as T;
  const key = () => `${pick(['d', 'd', 'e', 'x'])}:${below(8)}`;
  const word = () => pick(['a', 'b', 'c']);
  const field = () => pick(['t', 'n', 'w']);
  const write = () => `HSET ${key()} t ${word()} n ${below(10)} w ${word()},${word()}`;
  const kinds: (() => Line[])[] = [
    ...Array.from({ length: 8 }, () => () => [write()]),
    () => [`HSET ${key()} ${field()} ${word()}`],
    () => [`HSET ${key()} padding ${'p'.repeat(below(20_000) + 1)}`],
    () => [`HINCRBY ${key()} n 1`],
    () => [`HDEL ${key()} ${field()} ${field()}`],
    () => [`${pick(['DEL', 'UNLINK', 'PERSIST'])} ${key()}`],
    () => [`SET ${key()} text`],
    () => [`RENAME ${key()} ${key()}`],
    () => [`COPY ${key()} ${key()} REPLACE`],
    () => [`MOVE ${key()} 1`],
    () => [`PEXPIRE ${key()} ${below(20)}`],
    () => [`HPEXPIRE ${key()} ${below(20)} FIELDS 1 ${field()}`],
    () => [`HPERSIST ${key()} FIELDS 1 ${field()}`],
    () => [['EVAL', "redis.call('HSET', KEYS[1], 'n', 5)", '1', key()]],
    () => ['MULTI', write(), countAll, write(), 'EXEC'],
    () => (below(4) === 0 ? ['SWAPDB 0 1'] : []),
    () => (below(16) === 0 ? ['FLUSHDB', `FT.CREATE i ${schema}`] : []),
  ];
  return () => pick(kinds)();
}

describe('an index', () => {
  it.each([
    ['in memory', null],
    ['on disk', 0],
  ])('equals a naive scan of the keys after any writes, %s', async (_, storageMemoryBytes) => {
    const server = await start({ stepsPerSlice: 2, settings: { storageMemoryBytes } });
    const { ask, all, time, context } = server;
    const random = new SeededRandom(Number(process.env['TEST_SEED'] ?? 1));
    const nextWrites = randomWrites(random);
    await ask(`FT.CREATE i ${schema}`);
    await until(() => storageMemoryBytes === null || context.keyspace.disk !== null);
    let matches = 0;
    for (let round = 0; round < 60; round++) {
      await all(Array.from({ length: 6 }, nextWrites).flat());
      time.wallMs += Math.floor(random.next() * 8);
      const found = await all(
        queries.map((text) => ['FT.SEARCH', 'i', text, 'NOCONTENT', 'LIMIT', '0', '99']),
      );
      const keys = (await ask('KEYS [de]:*')) as string[];
      const values = await all(keys.map((key) => `HGETALL ${key}`));
      const documents = keys.flatMap((key, i) => documentsOf(key, values[i]));
      expect(found).toEqual(queries.map((text) => naiveReply(documents, text)));
      matches += documents.length;
    }
    expect(matches).toBeGreaterThan(150);
  });

  it('is built from data on disk without loading them into the cache', async () => {
    const { ask, all, fill, context } = await start({
      settings: { storageMemoryBytes: 100 * mebibyte },
    });
    await until(() => context.keyspace.disk !== null);
    await fill(300, (i) => `t x n ${i} padding ${'p'.repeat(i % 2 === 0 ? 20 : 20_000)}`);
    const keys = Array.from({ length: 300 }, (_, i) => `d:${i}`);
    const cached = () => keys.filter((key) => context.keyspace.databases[0]?.isInMemory(key));
    context.settings.storageMemoryBytes = mebibyte;
    context.memory.refreshBudget();
    await until(() => cached().length === 0);
    context.settings.storageMemoryBytes = 100 * mebibyte;
    context.memory.refreshBudget();
    expect(await all([createIndex, countAll])).toEqual(['OK', [300]]);
    context.memory.refreshBudget();
    expect(context.keyspace.disk?.budgetBytes).toBe(
      100 * mebibyte - context.memory.accounts.indexes.bytes,
    );
    expect(cached()).toEqual([]);
    await ask(['FT.SEARCH', 'i', '@n:[6 7]']);
    expect(cached()).toEqual(['d:6', 'd:7']);
  });

  it('counts as memory, fails alone if it does not fit, and recovers when there is room', async () => {
    const memoryCapacity = { heapBytes: Infinity, totalBytes: Infinity };
    const { ask, all, fill, context, search, info } = await start({ memoryCapacity });
    await fill(1000, (i) => `t ${'x'.repeat(4000)}${i}`);
    const { ledger } = context.coordinator.memory;
    const { indexes } = ledger.accounts;
    // Once the node is ready, an index counts as new.
    expect(search.obstacle).toBeNull();
    // The figures of log and connections fall a moment after the writes.
    const used = () => ledger.heldBytes - indexes.bytes;
    let roomBytes = mebibyte;
    const get = () => (used() + roomBytes) * (64 / 63);
    Object.defineProperty(memoryCapacity, 'totalBytes', { get });
    expect(await all([createIndex, countAll])).toEqual([
      'OK',
      expect.stringMatching(/^-OOM The index does not fit into the memory of this node/),
    ]);
    expect(search.indexes()).toMatchObject([{ state: 'failed', bytes: 0 }]);
    expect(await info('i NOWAIT')).toMatchObject({ num_docs: null });
    expect(await all(['HSET d:new t x', 'FT.CREATE j PREFIX 1 d:n SCHEMA t TAG'])).toEqual([
      1,
      'OK',
    ]);
    expect(await ask('FT.SEARCH j * NOCONTENT')).toEqual([1, 'd:new']);
    roomBytes = Infinity;
    ledger.measure();
    const indexBytes = indexes.bytes;
    search.tick();
    expect(await ask(countAll)).toEqual([1001]);
    ledger.measure();
    expect(indexes.bytes - indexBytes).toBeGreaterThan(mebibyte);
    expect(ledger.otherBytes).toBeGreaterThan(indexes.bytes);
  });

  it('slows writes down while it has been behind them for a second', async () => {
    const { ask, all, context, search, time } = await start({ stepsPerSlice: 1 });
    await all([createIndex, countAll]);
    await all(manyWrites);
    time.skippedMs += 1001;
    const isSlowed = () => (context.coordinator.flow.refresh(), context.coordinator.flow.isSlowed);
    expect(isSlowed()).toBe(true);
    expect(await ask(countAll)).toEqual([1000]);
    await until(() => search.lagMs === 0);
    expect(isSlowed()).toBe(false);
  });

  it('holds a connection that writes faster than it indexes, and no other', async () => {
    const { ask, all, connect, search } = await start({ stepsPerSlice: 1 });
    await all([createIndex, countAll]);
    const other = await connect();
    const notedAfter = async (reply: Promise<unknown>) => {
      await reply;
      return search.indexes()[0]?.notedKeys;
    };
    await all(manyWrites);
    const noted = await Promise.all([ask('PING'), other.ask('PING')].map(notedAfter));
    expect(noted.map((keys) => keys === 0)).toEqual([true, false]);
  });

  it('is built again after an exception, which stops no write', async () => {
    const { ask, all, time, search } = await start();
    await all([createIndex, countAll]);
    const fault = jest.spyOn(SearchIndex.prototype, 'update').mockImplementation(() => {
      throw new Error('a bug');
    });
    const replies = await all(['HSET d:1 t x', countAll, 'HSET d:2 t x']).finally(() =>
      fault.mockRestore(),
    );
    expect(replies).toEqual([1, expect.stringMatching(/^-ERR The index has failed.*a bug/), 1]);
    time.skippedMs += 60_000;
    search.tick();
    expect(await ask(countAll)).toEqual([2]);
  });

  it('gets its centre through the log, once it has many vectors', async () => {
    const { ask, all, context, search } = await start();
    const vectorOf = (i: number) =>
      Buffer.from(
        Float32Array.from({ length: 64 }, (_, d) => ((i + 1) * (d + 3) ** 3) % 10_007).buffer,
      ).toString('latin1');
    await ask('FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 64 DISTANCE_METRIC L2');
    await all(Array.from({ length: 10_000 }, (_, i) => ['HSET', `d:${i}`, 'v', vectorOf(i)]));
    await ask(countAll);
    search.tick();
    await until(() => context.coordinator.stateMachine.catalog.find('i')?.centres.length === 1);
    const nearest = ['*=>[KNN 1 @v $q]', 'NOCONTENT', 'PARAMS', '2', 'q', vectorOf(77)];
    expect(await ask(['FT.SEARCH', 'i', ...nearest, 'DIALECT', '2'])).toEqual([1, 'd:77']);
  });

  it('gets a new centre when the mean has moved, at most once in ten minutes', async () => {
    const { ask, all, context, search, time } = await start();
    const vectorOf = (i: number, mean: number) =>
      Buffer.from(
        Float32Array.from({ length: 64 }, (_, d) => mean + (((i + 1) * (d + 3) ** 3) % 10_007))
          .buffer,
      ).toString('latin1');
    const centres = () => context.coordinator.stateMachine.catalog.find('i')?.centres.length;
    const write = async (count: number, mean: number) => {
      await all(
        Array.from({ length: count }, (_, i) => ['HSET', `d:${i}`, 'v', vectorOf(i, mean)]),
      );
      await ask(countAll);
    };
    const tickUntil = (count: number) => until(() => (search.tick(), centres() === count));
    await ask('FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 64 DISTANCE_METRIC L2');
    await write(10_000, 0);
    await tickUntil(1);
    await write(3_500, 20_000);
    await tickUntil(2);
    await write(3_500, -20_000);
    for (let round = 0; round < 50; round++) {
      search.tick();
      await ask('INCR turns');
    }
    expect(centres()).toBe(2);
    time.skippedMs += 600_000;
    await tickUntil(3);
    const nearest = ['*=>[KNN 1 @v $q]', 'NOCONTENT', 'PARAMS', '2', 'q', vectorOf(77, -20_000)];
    expect(await ask(['FT.SEARCH', 'i', ...nearest, 'DIALECT', '2'])).toEqual([1, 'd:77']);
  });
});

function documentsOf(key: string, pairs: unknown): [string, Document][] {
  if (!Array.isArray(pairs) || pairs.length === 0) return [];
  const hash = new HashValue();
  for (let i = 0; i < pairs.length; i += 2) hash.set(pairs[i] as string, pairs[i + 1] as string);
  const content = finish(documentOf(definition, key, hash));
  return content?.kind === 'document' ? [[key, content]] : [];
}

function naiveReply(documents: readonly [string, Document][], text: string): unknown[] {
  const query = parseQuery(text, definition, { dialect: 1, parameters: new Map() });
  const selection = {
    query,
    keys: null,
    scorer: 'BM25STD',
    order: { by: 'score' },
    count: 99,
  } as const;
  const { total, hits } = naiveSelect(definition, documents, selection);
  return [total, ...hits.map(({ key }) => key)];
}
