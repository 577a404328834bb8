import { connect as dial } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { until } from '@kiwi/redis-server/testing';
import { countAll, createIndex, listAll, SearchServers } from '../testing/search-servers.ts';

const { start, stopAll } = new SearchServers();
afterEach(stopAll);

const unbuilt = (code: string) => expect.stringMatching(`^-${code} The index is being built`);

describe('a query', () => {
  it('sees the earlier writes of its pipeline, and no later one', async () => {
    const { all } = await start();
    const rounds = [1, 2, 3];
    const replies = await all([
      createIndex,
      ...rounds.flatMap((i) => [`HSET d:${i} t x`, countAll]),
    ]);
    expect(replies).toEqual(['OK', ...rounds.flatMap((i) => [1, [i]])]);
  });

  it('sees the writes before it in MULTI, where FT.CREATE is the only change of an index', async () => {
    const { all } = await start();
    const queued = ['HSET d:1 t x', createIndex, listAll, 'DEL d:1', listAll, createIndex];
    const replies = await all(['MULTI', ...queued, 'SELECT 1', createIndex, 'EXEC']);
    const refusals = ['-Index already exists', 'OK', '-Cannot create index on db != 0'];
    expect(replies.at(-1)).toEqual([1, 'OK', [1, 'd:1'], 1, [0], ...refusals]);
    expect((await all(['MULTI', 'FT.DROPINDEX i', 'DISCARD']))[1]).toMatch(/not allowed inside/);
  });

  it('hides due keys and fields, and only after the log has their time', async () => {
    const { ask, all, time, context } = await start();
    await all([createIndex, 'HSET d:1 t x', 'PEXPIRE d:1 10', 'HSET d:2 t x n 1']);
    await all(['HPEXPIRE d:2 20 FIELDS 1 t', countAll]);
    const tagged = 'FT.SEARCH i @t:{x} NOCONTENT';
    time.wallMs += 10;
    expect(await ask(tagged)).toEqual([1, 'd:2']);
    expect(context.keyspace.clock.appliedMs).toBe(time.wallMs);
    time.wallMs += 10;
    expect(await all([tagged, 'FT.SEARCH i *'])).toEqual([[0], [1, 'd:2', ['n', '1']]]);
  });

  it('hides due keys that the log has not deleted yet', async () => {
    const { all, fill, time, info } = await start();
    await fill(1000);
    await all(Array.from({ length: 999 }, (_, i) => `PEXPIRE d:${i} 10`));
    await all([createIndex, countAll]);
    time.wallMs += 10;
    // A busy machine would exceed the time limit of a query in MULTI.
    time.stoppedAtMs = realClock.now();
    // The entry of EXEC runs before it deletes any key.
    expect((await all(['MULTI', listAll, 'DBSIZE', 'EXEC']))[3]).toEqual([[1, 'd:999'], 1000]);
    time.stoppedAtMs = Infinity;
    expect(await info('i')).toMatchObject({ num_docs: 1 });
  });

  it('waits for a backfill or fails, and never gives a part', async () => {
    const { ask, all, fill, connect, info, search, time } = await start({ stepsPerSlice: 1 });
    // From its first tick on, a node takes no index for one of its start.
    search.tick = () => undefined;
    await fill(4000);
    await ask(createIndex);
    const waiting = (await connect()).ask(`${countAll} TIMEOUT 60000`);
    const impatient = (await connect()).ask(countAll);
    expect(await info('i NOWAIT')).toMatchObject({ num_docs: null, indexing: 1 });
    const [, , inMulti] = await all(['MULTI', countAll, 'EXEC']);
    time.skippedMs += 30_000;
    const late = await impatient;
    const counting = info('i');
    expect([inMulti, late]).toEqual([[unbuilt('UNAVAILABLE')], unbuilt('LOADING')]);
    expect(search.obstacle).toMatch(/being built/);
    expect([await waiting, (await counting)['num_docs']]).toEqual([[4000], 4000]);
    expect(search.obstacle).toBeNull();
    await ask('FT.ALTER i SCHEMA ADD m TAG');
    await until(() => search.indexes()[0]?.state === 'building');
    expect(search.obstacle).toBeNull();
  });

  it('gets LOADING only if the client may repeat its whole pipeline', async () => {
    const { ask, all, fill, connect, info, search, time } = await start({ stepsPerSlice: 1 });
    search.tick = () => undefined;
    await fill(4000);
    await ask(createIndex);
    const afterWrite = (await connect()).all(['INCR a', countAll]);
    const beforeWrite = (await connect()).all([countAll, countAll, 'INCR b']);
    await until(async () => (await ask('GET a')) === '1');
    expect(await info('i NOWAIT')).toMatchObject({ indexing: 1 });
    time.skippedMs += 30_000;
    const refused = expect.stringMatching(/^-CLUSTERDOWN .* not executed/);
    expect(await afterWrite).toEqual([1, unbuilt('UNAVAILABLE')]);
    expect(await beforeWrite).toEqual([unbuilt('LOADING'), refused, refused]);
    expect(await all(['GET a', 'GET b'])).toEqual(['1', null]);
  });

  it('loads documents of one moment, while others keep changing them', async () => {
    const { ask, fill, connect } = await start({ stepsPerSlice: 1 });
    await fill(1000, () => 't x v 0');
    await ask(createIndex);
    const writer = await connect();
    const keys = Array.from({ length: 10 }, (_, i) => `d:${i * 111}`);
    let isOver = false;
    const writing = (async () => {
      while (!isOver)
        await writer.all(['MULTI', ...keys.map((key) => `HINCRBY ${key} v 1`), 'EXEC']);
    })();
    for (let round = 0; round < 5; round++) {
      const reply = (await ask('FT.SEARCH i * RETURN 1 v LIMIT 0 1000')) as unknown[];
      expect(reply).toHaveLength(2001);
      expect(new Set(keys.map((key) => String(reply[reply.indexOf(key) + 1]))).size).toBe(1);
    }
    isOver = true;
    await writing;
  });

  const long = 'FT.AGGREGATE i * LOAD 1 v GROUPBY 1 @v';

  /** The server's clock jumps whenever it is read during the long query. */
  async function withSlowQueries() {
    const server = await start({ stepsPerSlice: 1 });
    await server.fill(2000, (i) => `t x v ${i}`);
    await server.all([createIndex, countAll]);
    const slowDown = (ms: number) => {
      let skippedMs = 0;
      Object.defineProperty(server.time, 'skippedMs', { get: () => (skippedMs += ms) });
    };
    return { ...server, slowDown };
  }

  it('ends with an error at its TIMEOUT, and in MULTI at the limit of work', async () => {
    const { ask, all, slowDown } = await withSlowQueries();
    slowDown(40);
    expect(await ask(`${long} TIMEOUT 500`)).toBe('-Timeout limit was reached');
    expect((await all(['MULTI', long, 'EXEC']))[2]).toEqual([
      expect.stringMatching(/outside MULTI/),
    ]);
  });

  it('answers a client that has ended its side, unless it takes long', async () => {
    const { port, slowDown } = await withSlowQueries();
    const replyTo = async (line: string) => {
      const socket = dial({ port, host: '127.0.0.1', allowHalfOpen: true }).end(`${line}\r\n`);
      return Buffer.concat(await socket.toArray()).toString();
    };
    expect(await replyTo(countAll)).toBe('*1\r\n:2000\r\n');
    slowDown(40);
    expect(await replyTo(long)).toBe('');
  });

  it('gets its turn among more long ones than may run at once', async () => {
    const { connect } = await withSlowQueries();
    const clients = await Promise.all(Array.from({ length: 20 }, connect));
    const replies = await Promise.all(clients.map(({ ask }) => ask(`${long} LIMIT 0 1`)));
    expect(new Set(replies.map((reply) => JSON.stringify(reply))).size).toBe(1);
  });
});
