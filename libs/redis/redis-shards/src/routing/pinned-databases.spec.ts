import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import type { Users } from '@kiwi/access-control';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

/** It pins the databases 1 and 2. */
let shards: MemoryShards;
let forwarder: MemoryServer;
let alone: MemoryServer;
const clients: RespClient[] = [];

async function connect(server: MemoryServer, db = 1): Promise<RespClient> {
  const client = await server.connect();
  clients.push(client);
  await client.command('SELECT', String(db));
  return client;
}

/** Each line is a command. `_` stands for a blank within an argument. */
async function run(client: RespClient, ...lines: string[]): Promise<unknown[]> {
  const commands = lines.map((line) => line.split(' ').map((arg) => arg.replaceAll('_', ' ')));
  return (await client.pipeline(commands)).map(plainReply);
}

const last = async (client: RespClient, ...lines: string[]) => (await run(client, ...lines)).at(-1);
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });
const sizesOf = (db: number, machine = shards) =>
  [0, 1, 2].map((shard) => machine.server(shard).redis.context.keyspace.databases[db]?.size);

beforeAll(async () => {
  shards = await MemoryShards.start(3, {}, [1, 2]);
  alone = await MemoryServer.start();
  forwarder = await shards.addForwarder();
});

afterEach(async () => {
  shards.unreachable.clear();
  shards.areRemote = false;
  shards.server(2).settings.mode = 'proxy';
  for (const server of [shards.server(0), alone]) await run(await connect(server), 'FLUSHALL');
  await Promise.all(clients.splice(0).map((one) => one.close()));
});

afterAll(() => Promise.all([shards.stop(), alone.stop()]));

describe('a pinned database', () => {
  // With three shards, the slots of b, c and a are in the shards 0, 1 and 2.
  const commands = [
    ...['MSETNX a 1 b 2 c 3', 'MGET a b c', 'RENAME a d', 'COPY b a', 'RPUSH list b c'],
    ...['MSET w:b 2 w:c 1', 'SORT list BY w:* GET * STORE sorted', 'BRPOP none sorted 1'],
    ...['BLMOVE list other LEFT LEFT 1', 'DEL w:b w:c', 'DBSIZE', 'KEYS *', 'SCAN 0 COUNT 99'],
    ...['WATCH a c', 'MULTI', 'MSET a 4 c 5', 'PUBLISH news x', 'KEYS ?', 'DBSIZE', 'EXEC'],
    ...['WATCH a c', 'INCR c', 'MULTI', 'INCR b', 'EXEC'],
    "EVAL redis.call('SET','c',7)_return_redis.call('KEYS','*') 0",
    "EVAL return_redis.call('SCAN',0,'COUNT',99) 2 a b",
    "EVAL redis.call('SELECT',2)_return_redis.call('MSET','a',1,'c',2) 0",
    ...['MOVE b 2', 'COPY c e DB 2', 'MOVE c 16', 'SWAPDB 1 2', 'KEYS *', 'FLUSHDB', 'SET a 1'],
    ...['RANDOMKEY', 'MULTI', 'GET a', 'SELECT 2', 'GET c', 'SELECT 0', 'EXEC', 'GET a'],
    ...['MULTI', 'SELECT 1', 'RENAME a c', 'EXEC', 'GET c'],
  ];

  it.each(['shard 0', 'shard 2', 'a forwarder', 'shard 2 in mode redirect'])(
    'answers as without shards, at the port of %s',
    async (port) => {
      shards.areRemote = port === 'a forwarder';
      if (port.endsWith('redirect')) shards.server(2).settings.mode = 'redirect';
      const server = shards.areRemote ? forwarder : shards.server(port === 'shard 0' ? 0 : 2);
      const expected = await run(await connect(alone), ...commands);
      expect(await run(await connect(server), ...commands)).toEqual(expected);
      expect([sizesOf(1), sizesOf(2)]).toEqual([
        [1, 0, 0],
        [6, 0, 0],
      ]);
    },
  );

  it('needs no other shard', async () => {
    shards.unreachable.add(1);
    const client = await connect(shards.server(2));
    const replies = await run(client, 'SET c 1', 'DBSIZE', 'KEYS *', 'SWAPDB 1 2', 'FLUSHDB');
    expect(replies).toEqual(['OK', 1, ['c'], 'OK', 'OK']);
  });

  it('serves a client that waits for several lists at another port', async () => {
    const popped = last(await connect(shards.server(2)), 'BRPOP a b c 0');
    await until(
      () => shards.server(0).redis.context.coordinator.stateMachine.waiters.list().length > 0,
    );
    await run(await connect(shards.server(1)), 'LPUSH c job');
    expect(await popped).toEqual(['c', 'job']);
  });

  it('leaves the other databases spread over the shards', async () => {
    const client = await connect(shards.server(0), 3);
    expect(await run(client, 'MSET a 1 b 2 c 3', 'RENAME a b')).toEqual([
      'OK',
      error(/^CROSSSLOT Keys in request don't hash to the same slot.*kiwi pin/),
    ]);
    expect(sizesOf(3)).toEqual([1, 1, 1]);
  });
});

describe.each([0, 2])('at the port of shard %i, no key crosses to another database', (shard) => {
  const crossing = error(/CROSSSLOT Database 1 is pinned to shard 0 and database 0 is not/);

  it.each([
    [1, 'MOVE b 0'],
    [0, 'MOVE b 1'],
    [1, 'COPY b b DB 2 DB 0 REPLACE'],
    [0, 'COPY b b REPLACE db 1'],
    [3, 'SWAPDB 0 1'],
    [1, 'SWAPDB 1 0'],
    [1, "EVAL redis.call('SELECT',0) 0"],
    [0, "EVAL redis.call('SELECT','01') 1 b"],
    [1, "EVAL redis.call('MOVE','b',0) 0"],
    [0, "EVAL redis.call('COPY','b','b','DB',1) 1 b"],
  ])('from database %i with %s', async (db, line) => {
    expect(await last(await connect(shards.server(shard), db), 'SET b 1', line)).toEqual(crossing);
  });

  it.each([
    ['MULTI', 'SET b 1', 'SELECT 0', 'SET b 1', 'EXEC'],
    ['WATCH b', 'SELECT 0', 'MULTI', 'SET b 1', 'EXEC'],
    ['WATCH b', 'SELECT 0', 'WATCH b'],
    ['SELECT 0', 'WATCH b', 'MULTI', 'SELECT 1', 'SET b 1', 'EXEC'],
    ['MULTI', 'SELECT 0', 'MOVE b 1', 'EXEC'],
  ])('with %s, %s, %s and so on', async (...lines) => {
    const reply = await last(await connect(shards.server(shard)), ...lines);
    expect(reply).toEqual(error(/^CROSSSLOT .* one that is not pinned|^EXECABORT/));
    expect([...sizesOf(0), ...sizesOf(1)]).toEqual([0, 0, 0, 0, 0, 0]);
  });

  it('when a user loses the permission for a queued SELECT', async () => {
    const users = shards.server(shard).redis.context.shards?.users.copy as Users;
    users.set(users.changed('alice', ['on', 'nopass', '~*', '+@all'], null));
    const client = await connect(shards.server(shard), 0);
    await run(client, 'AUTH alice any', 'MULTI', 'SELECT 1', 'SET c 1');
    users.set(users.changed('alice', ['-select'], null));
    expect(await last(client, 'EXEC')).toEqual(error(/^NOPERM/));
    expect(sizesOf(0)).toEqual([0, 0, 0]);
  });
});

it('shows a cluster client each key of a pinned database 0 once, and never redirects it', async () => {
  const machine = await MemoryShards.start(3, {}, [0]);
  const masters = [0, 1, 2].map((shard) => machine.server(shard));
  for (const { settings } of masters) settings.mode = 'redirect';
  const all = await Promise.all(masters.map((master) => connect(master, 0)));
  const third = all[2] as RespClient;
  const sha = await last(third, "SCRIPT LOAD return_redis.call('DBSIZE')");
  expect(await run(third, 'MSET a 1 b 2 c 3', `EVALSHA ${String(sha)} 0`)).toEqual(['OK', 3]);
  expect(await Promise.all(all.map((client) => last(client, 'DBSIZE')))).toEqual([3, 0, 0]);
  expect(await last(third, 'MULTI', 'DBSIZE', 'EXEC')).toEqual([3]);
  await machine.stop();
});

it('a pinned database is served by a follower in mode redirect, unlike the others', async () => {
  const view = { leader: '2', leaderAddress: { host: 'leader', port: 1 } };
  const machine = await MemoryShards.start(2, { settings: { mode: 'redirect' }, view }, [1]);
  const { coordinator } = machine.server(0).redis.context;
  const client = await machine.server(0).connect();
  const get = `GET ${machine.keyOf(0)}`;
  try {
    await run(client, 'SELECT 1', 'MULTI', 'SELECT 0', get);
    Object.defineProperty(coordinator, 'isLeader', { value: false });
    expect(await run(client, 'EXEC', get)).toEqual([error(/^MOVED/), null]);
    expect(await last(client, 'SELECT 0', get)).toEqual(error(/^MOVED/));
    expect(await last(client, 'MULTI', 'SELECT 1', get, 'EXEC')).toEqual(['OK', null]);
    expect(await last(client, 'SELECT 0', 'CLUSTER FORWARD', get)).toBeNull();
  } finally {
    await machine.stop();
  }
});
