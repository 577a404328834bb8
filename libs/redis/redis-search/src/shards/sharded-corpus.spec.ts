import { afterEach, describe, expect, it } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import { until } from '@kiwi/redis-server/testing';
import type { MemoryServer } from '@kiwi/redis-server/testing';
import { MemoryShards } from '@kiwi/redis-shards/testing';
import { allShards } from '@kiwi/sharding';
import { catalogCopyFrame } from '@kiwi/state-machine';
import { searchExtension } from '../node-search.ts';
import { countAll, SearchClient, SearchServers } from '../testing/search-servers.ts';
import type { Line } from '../testing/search-servers.ts';

const servers = new SearchServers();
const limits = { requestTimeoutMs: 2_000 };
const options = { limits, extension: searchExtension({ pace: { stepsPerSlice: 64 } }) };
let shards: MemoryShards;

const vectorOf = (n: number) => `\0\0${String.fromCharCode(n)}@\0\0\0\0`;
const creation =
  'FT.CREATE i PREFIX 1 d: SCHEMA text TEXT t TAG n NUMERIC v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2';
const documents = Array.from({ length: 60 }, (_, n) => {
  const text = ['kiwi', 'lime', 'limes', 'plum'].filter((_word, i) => n % (i + 2) === 0).join(' ');
  return [
    'HSET',
    `d:${n}`,
    'text',
    `${text} x${n}`,
    't',
    `t${n % 7}`,
    'n',
    `${n % 9}`,
    'v',
    vectorOf(n),
  ];
});
const vector = ['PARAMS', '2', 'q', vectorOf(17)];
const queries: Line[] = [
  countAll,
  'FT.SEARCH i kiwi|plum|x1* WITHSCORES LIMIT 3 20',
  'FT.SEARCH i kiwi|x1* WITHSCORES SCORER BM25STD.NORM SUMMARIZE HIGHLIGHT',
  'FT.SEARCH i lime WITHSCORES SCORER TFIDF NOCONTENT',
  'FT.SEARCH i @t:{t1|t2} SORTBY n DESC LIMIT 2 9',
  ['FT.SEARCH', 'i', '(kiwi)=>[KNN 5 @v $q AS d]', ...vector, 'SORTBY', 'd', 'DIALECT', '2'],
  'FT.AGGREGATE i * GROUPBY 1 @t REDUCE AVG 1 @n AS a REDUCE COUNT_DISTINCT 1 @n AS c REDUCE TOLIST 1 @n',
  'FT.AGGREGATE i plum ADDSCORES LOAD 2 @__key @text SORTBY 2 @__score DESC MAX 7',
  'FT.AGGREGATE i * SORTBY 1 @n MAX 1 LIMIT 5 9',
  'FT.TAGVALS i t',
];

const connect = async (server: MemoryServer) => new SearchClient(await server.connect());
const catalogOf = (shard: number) => shards.coordinator(shard).stateMachine.catalog;

/** Does what the leader of shard 0 does. */
async function copyCatalog(): Promise<void> {
  const frame = catalogCopyFrame.of({ catalog: catalogOf(0).current });
  await Promise.all(allShards(shards.count).map((one) => shards.coordinator(one).commit(frame)));
}

/** Returns a client of shard 1's process. */
async function start(pinned: readonly number[] = []): Promise<SearchClient> {
  shards = await MemoryShards.start(3, options, pinned);
  shards.requestTimeoutMs = limits.requestTimeoutMs;
  const client = await connect(shards.server(1));
  expect(await client.ask(creation)).toBe('OK');
  await copyCatalog();
  await client.all(documents);
  return client;
}

async function repliesWithoutShards(): Promise<unknown[]> {
  const { all } = await servers.start();
  await all([creation, ...documents]);
  const replies = await all(queries);
  expect(replies.filter((reply) => !Array.isArray(reply))).toEqual([]);
  return replies;
}

afterEach(() => Promise.all([shards.stop(), servers.stopAll()]));

describe('a query with shards', () => {
  it('gets the reply of a node without shards, from any process and port', async () => {
    const client = await start();
    const expected = await repliesWithoutShards();
    const clusterPort = await shards.addForwarder({ ...options, portKind: 'cluster' });
    for (const one of [client, await connect(shards.server(0)), await connect(clusterPort)]) {
      expect(await one.all(queries)).toEqual(expected);
      expect(await one.info('i')).toMatchObject({ num_docs: 60, percent_indexed: '1' });
    }
  });

  it('has a profile for each shard', async () => {
    const { ask } = await start();
    const profile = expect.arrayContaining(['Iterators profile']);
    expect(await ask('FT.PROFILE i SEARCH QUERY lime WITHSCORES')).toEqual([
      await ask('FT.SEARCH i lime WITHSCORES'),
      ['Shards', [profile, profile, profile], 'Coordinator', expect.any(Array)],
    ]);
  });

  it('counts each document once at every step of a move, with any table', async () => {
    const client = await start();
    const expected = await repliesWithoutShards();
    const late = await connect(await shards.addForwarder(options));
    let answered: Promise<unknown[]> | null = null;
    for await (const step of shards.move({ first: 0, last: 3_000 }, 0, 2)) {
      // Nobody has the slots between these two steps.
      if (step === 'RELEASE') answered = client.all(queries);
      else {
        expect([step, await (answered ?? client.all(queries))]).toEqual([step, expected]);
        expect(await client.info('i')).toMatchObject({ num_docs: 60 });
        answered = null;
      }
    }
    expect(await late.all(queries)).toEqual(expected);
    const held = (shard: number) => shards.server(shard).redis.context.extension?.indexes()[0];
    const left = documents.filter(([, key = '']) => keySlot(key) > 3_000 && keySlot(key) < 5_461);
    expect(held(0)?.documents).toBe(left.length);
  });

  it('gets an error while a shard is missing, or a move does not end', async () => {
    await start();
    shards.requestTimeoutMs = 30;
    shards.unreachable.add(2);
    const client = await connect(shards.server(0));
    for (const line of [countAll, 'FT.INFO i', 'FT.TAGVALS i t'])
      expect(await client.ask(line)).toMatch(/^-CLUSTERDOWN No member of shard 2/);
    shards.unreachable.clear();
    for await (const step of shards.move({ first: 0, last: 9 }, 0, 1))
      if (step === 'RELEASE') break;
    expect(await client.ask(countAll)).toMatch(/^-CLUSTERDOWN Its slots were moving/);
  });

  it('never uses a shard that lacks the newest synonyms', async () => {
    const client = await start();
    const query = 'FT.SEARCH i fruit LIMIT 0 0';
    expect(await client.ask('FT.SYNUPDATE i g fruit kiwi')).toBe('OK');
    expect(await client.ask(query)).toMatch(/^-CLUSTERDOWN /);
    await copyCatalog();
    expect(await client.ask(query)).toEqual([30]);
  });

  it('waits for a shard whose copy of the definition is old', async () => {
    const client = await start();
    await client.all(['FT.DROPINDEX i', 'FT.CREATE i PREFIX 1 d:1 SCHEMA n NUMERIC']);
    expect(await client.ask(`${countAll} TIMEOUT 20`)).toMatch(/^-(Timeout|CLUSTERDOWN Shard)/);
    const counted = client.ask(countAll);
    await copyCatalog();
    expect(await counted).toEqual([11]);
  });

  it('looks for another member of a shard when the one that runs it stops', async () => {
    const client = await start();
    await client.ask('FT.SYNUPDATE i g fruit kiwi');
    // Only shard 2 lacks the new definition, so the query waits there.
    await shards.coordinator(1).commit(catalogCopyFrame.of({ catalog: catalogOf(0).current }));
    const counted = client.ask(countAll);
    const { redis } = shards.server(2);
    const proxies = () => redis.context.shards?.routing.sessions ?? [];
    await until(() => proxies().some(({ gate }) => gate.barrier === 'laterReply'));
    await redis.stop(0);
    expect(await counted).toMatch(/^-CLUSTERDOWN No member of shard 2 answered/);
  });

  it('has cursors in its own process', async () => {
    const client = await start();
    const first = await client.ask('FT.AGGREGATE i * LOAD 1 @n WITHCURSOR COUNT 40');
    const [rows, id] = first as [unknown[], number];
    const [rest, end] = (await client.ask(`FT.CURSOR READ i ${id}`)) as [unknown[], number];
    expect([rows.length - 1, rest.length - 1, end]).toEqual([40, 20, 0]);
  });

  it('pages through large documents of one moment, while they change and move', async () => {
    const client = await start();
    await client.fill(60, (i) => `pad ${String(i % 10).repeat(80_000)}`);
    const all = ['FT.AGGREGATE', 'i', '*', 'LOAD', '*'];
    const nearest = [...all.with(2, '*=>[KNN 50 @v $q]'), ...vector, 'DIALECT', '2'];
    const expected = (await client.all([all, nearest])) as unknown[][];
    const [lost, ...firsts] = await client.all(
      [all, all, nearest].map((line) => [...line, 'WITHCURSOR', 'COUNT', '7']),
    );
    for await (const step of shards.move({ first: 0, last: 3_000 }, 0, 2)) void step;
    await client.fill(60, () => 'pad changed');
    const other = await connect(shards.server(1));
    for (const [i, first] of firsts.entries())
      expect(await other.readToEnd(first)).toEqual(expected[i]?.slice(1));
    shards.unreachable.add(2);
    await expect(other.readToEnd(lost)).rejects.toThrow('out of reach');
    const { cursors } = shards.server(0).redis.context.memory.accounts;
    await until(() => (cursors.measure(), cursors.bytes === 0));
  });

  it('is refused in a transaction', async () => {
    const [, queued, executed] = await (await start()).all(['MULTI', countAll, 'EXEC']);
    expect(queued).toMatch(/^-CROSSSLOT A transaction runs in one shard, and 'ft.search'/);
    expect(executed).toMatch(/^-EXECABORT/);
  });

  it('works as without shards if database 0 is pinned, also in a transaction', async () => {
    const client = await start([0]);
    const expected = await repliesWithoutShards();
    shards.unreachable.add(2);
    expect(await client.all(queries)).toEqual(expected);
    for (const one of [client, await connect(shards.server(0))]) {
      const replies = await one.all(['MULTI', 'DEL d:1 d:2', countAll, 'HSET d:1 n 1', 'EXEC']);
      expect((replies.at(-1) as unknown[])[1]).toEqual([58]);
    }
    expect(await client.all(['FT.DROPINDEX i DD', 'DBSIZE'])).toEqual(['OK', 0]);
  });
});

describe('the definitions with shards', () => {
  it('change in shard 0, whichever process is asked', async () => {
    const client = await start();
    const lines = [creation, 'FT.ALTER i SCHEMA ADD m NUMERIC', 'FT.ALIASADD a i', 'FT._LIST'];
    expect(await client.all(lines)).toEqual(['-Index already exists', 'OK', 'OK', ['i']]);
    expect([catalogOf(0).version, catalogOf(1).version]).toEqual([3, 1]);
    await copyCatalog();
    const other = await connect(shards.server(2));
    expect(await other.all(['HSET d:5 m 1', ['FT.SEARCH', 'a', '@m:[1 1]', 'NOCONTENT']])).toEqual([
      1,
      [1, 'd:5'],
    ]);
  });

  it('are not said to have lost documents when a follower refuses DD', async () => {
    const client = await start();
    expect(await client.ask('REPLICAOF 127.0.0.1 1')).toBe('OK');
    expect(await client.ask('FT.DROPINDEX i DD')).toMatch(/^-READONLY/);
  });

  it('go with a flush at once, although the copies are still there', async () => {
    const client = await start();
    expect(await client.all(['FLUSHALL', countAll, 'FT._LIST'])).toEqual([
      'OK',
      '-i: no such index',
      [],
    ]);
    await client.all([creation, documents[0] as Line]);
    await copyCatalog();
    expect(await client.ask(countAll)).toEqual([1]);
  });

  it.each([false, true])(
    'take the documents of all shards with DD (remote: %p)',
    async (isRemote) => {
      await start();
      shards.areRemote = isRemote;
      const client = await connect(shards.server(1));
      await client.all(['SET d:text x', 'HSET other n 1', 'HSET d:bad n text']);
      let dropped: Promise<unknown> | null = null;
      for await (const step of shards.move({ first: 14_000, last: 16_383 }, 2, 0)) {
        if (step !== 'last PIECE') continue;
        dropped = client.ask('FT.DROPINDEX i DD');
        await until(() => shards.coordinator(2).stateMachine.slots.floor > 0 && keysIn(1) <= 3);
      }
      expect(await dropped).toBe('OK');
      expect(await client.ask('KEYS *')).toEqual(
        expect.arrayContaining(['d:text', 'other', 'd:bad']),
      );
      expect(await client.ask('DBSIZE')).toBe(3);
    },
  );
});

const keysIn = (shard: number) =>
  shards.server(shard).redis.context.keyspace.databases[0]?.size ?? 0;
