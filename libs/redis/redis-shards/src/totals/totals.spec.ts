import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { Users } from '@kiwi/access-control';
import { until } from '@kiwi/redis-server/testing';
import type { MemoryServer } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

let shards: MemoryShards;
/** The processes of three shards, and a fourth that only forwards. */
let servers: MemoryServer[];
/** A key of each shard. */
let keys: [string, string, string];
/** It is connected to the process of shard 0. */
let admin: Client;
const open: RespClient[] = [];

type Client = Awaited<ReturnType<typeof connect>>;
type SlowCall = [id: number, atS: number, us: number, args: string[], address: string, string];

async function connect(process: number, name = '') {
  const client = await (servers[process] as MemoryServer).connect();
  open.push(client);
  const run = async (...args: string[]) => plainReply(await client.command(...args));
  await run('CLIENT', 'SETNAME', name);
  const [, id = '', address = ''] =
    /id=(\d+) addr=(\S+)/.exec(String(await run('CLIENT', 'INFO'))) ?? [];
  return { run, id, address, client };
}

const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });
const namesIn = async (...filters: string[]) =>
  String(await admin.run('CLIENT', 'LIST', ...filters)).match(/(?<= name=)\S*/g) ?? [];
const infoOf = async (section: string) => String(await admin.run('INFO', section));
const fieldIn = (text: string, name: string) => Number(text.split(`\n${name}:`)[1]?.split('\r')[0]);
const connections = () => servers.reduce((sum, { redis }) => sum + redis.context.sessions.size, 0);

function configure(settings: Partial<MemoryServer['settings']>): void {
  for (const server of servers) Object.assign(server.settings, settings);
}

beforeAll(async () => {
  shards = await MemoryShards.start(3);
  servers = [shards.server(0), shards.server(1), shards.server(2), await shards.addForwarder()];
  keys = [shards.keyOf(0), shards.keyOf(1), shards.keyOf(2)];
});
afterAll(() => shards.stop());
beforeEach(async () => {
  admin = await connect(0, 'admin');
  await admin.run('FLUSHALL');
});
afterEach(async () => {
  shards.unreachable.clear();
  shards.areRemote = false;
  configure({ mode: 'proxy', slowLogSlowerThanUs: -1 });
  await Promise.all(open.splice(0).map((client) => client.close()));
  await until(() => connections() === 0);
});

describe('CLIENT LIST', () => {
  it('shows each client of each process once, with an id of its own, and no proxy', async () => {
    const others = [await connect(1, 'b'), await connect(2, 'c'), await connect(3, 'd')];
    for (const { run } of others) await run('DBSIZE');
    expect(await namesIn()).toEqual(['admin', 'b', 'c', 'd']);
    expect(new Set([admin, ...others].map(({ id }) => id)).size).toBe(4);
  });

  it('applies its filters everywhere, and keeps the order of ids', async () => {
    const b = await connect(1, 'b');
    const c = await connect(2, 'c');
    await b.run('SUBSCRIBE', 'news');
    expect(await namesIn('TYPE', 'pubsub')).toEqual(['b']);
    expect(await namesIn('SKIPME', 'yes', 'NOT-ID', b.id)).toEqual(['c']);
    expect(await namesIn('ID', c.id, '5', admin.id, b.id)).toEqual(['c', 'admin', 'b']);
    expect(await admin.run('CLIENT', 'LIST', 'TYPE', 'odd')).toEqual(error(/^ERR Unknown client/));
  });

  it('fails without a process, unless the client asks for the rest or needs only others', async () => {
    const b = await connect(1, 'b');
    await connect(2, 'c');
    shards.unreachable.add(2);
    expect(await admin.run('CLIENT', 'LIST')).toEqual(
      error(/^CLUSTERDOWN No answer came from shard 2 of machine 1 .* CLIENT LIST REACHABLE/),
    );
    expect(await namesIn('REACHABLE', 'SKIPME', 'yes')).toEqual(['b']);
    expect(await namesIn('ID', b.id)).toEqual(['b']);
  });
});

describe('CLIENT KILL', () => {
  it('ends clients of any process, by id, by address and by other filters', async () => {
    const b = await connect(1);
    const c = await connect(2);
    await connect(3);
    await connect(0);
    expect(await admin.run('CLIENT', 'KILL', 'ID', b.id)).toBe(1);
    expect(await admin.run('CLIENT', 'KILL', c.address)).toBe('OK');
    await until(() => connections() === 3);
    expect(await admin.run('CLIENT', 'KILL', c.address)).toEqual(error(/^ERR No such client/));
    expect(await admin.run('CLIENT', 'KILL', 'TYPE', 'normal')).toBe(2);
    await until(() => connections() === 1);
  });

  it('answers a client that kills itself too', async () => {
    await connect(1);
    expect(await admin.run('CLIENT', 'KILL', 'USER', 'default', 'SKIPME', 'no')).toBe(2);
    await until(() => connections() === 0);
  });

  it('is no success if it has reached only some processes', async () => {
    const b = await connect(1);
    await connect(3);
    await connect(2);
    shards.unreachable.add(2);
    expect(await admin.run('CLIENT', 'KILL', 'ID', b.id)).toBe(1);
    await until(() => connections() === 3);
    expect(await admin.run('CLIENT', 'KILL', 'TYPE', 'normal')).toEqual(
      error(/^INDETERMINATE .*shard 2 of machine 1.* killed 1$/),
    );
    expect(await admin.run('CLIENT', 'KILL', '10.0.0.9:1')).toEqual(error(/^INDETERMINATE/));
  });
});

describe('CLIENT UNBLOCK', () => {
  it.each([1, 2])('ends the wait of a client of another process in shard %d', async (shard) => {
    const waiter = await connect(1);
    expect(await admin.run('CLIENT', 'UNBLOCK', waiter.id)).toBe(0);
    const popped = waiter.run('BLPOP', keys[shard] as string, '0');
    while (fieldIn(await infoOf('clients'), 'blocked_clients') === 0);
    expect(fieldIn(await infoOf('clients'), 'blocked_clients')).toBe(1);
    expect(await admin.run('CLIENT', 'UNBLOCK', waiter.id, 'ERROR')).toBe(1);
    expect(await popped).toEqual(error(/^UNBLOCKED/));
  });

  it('does not answer 0 where it cannot know', async () => {
    const { id } = await connect(1);
    const replies = await admin.client.pipeline([['MULTI'], ['CLIENT', 'UNBLOCK', id], ['EXEC']]);
    expect(replies.map(plainReply)[2]).toEqual([error(/outside MULTI/)]);
    shards.unreachable.add(1);
    expect(await admin.run('CLIENT', 'UNBLOCK', id)).toEqual(error(/^INDETERMINATE/));
  });
});

it('CLIENT TRACKING redirects the invalidations of all shards to another process', async () => {
  const target = await connect(3);
  await target.run('SUBSCRIBE', '__redis__:invalidate');
  expect(await admin.run('CLIENT', 'TRACKING', 'ON', 'REDIRECT', target.id)).toBe('OK');
  for (const key of keys) {
    await admin.run('GET', key);
    await admin.run('SET', key, 'v');
    expect(plainReply(await target.client.receive())).toEqual([
      'message',
      '__redis__:invalidate',
      [key],
    ]);
  }
});

it('CLIENT PAUSE holds the writes of all processes', async () => {
  const writer = await connect(3);
  expect(await admin.run('CLIENT', 'PAUSE', '60000', 'WRITE')).toBe('OK');
  const written = writer.run('SET', keys[1], 'v');
  await until(async () => (await namesIn('FLAGS', 'b')).length === 1);
  expect(await admin.run('GET', keys[1])).toBeNull();
  expect(await admin.run('CLIENT', 'UNPAUSE')).toBe('OK');
  expect(await written).toBe('OK');
});

it('MONITOR shows each command of each process once', async () => {
  const writer = await connect(3);
  await admin.run('MONITOR');
  for (const [name, word] of [
    ...keys.map((key) => ['GET', key] as const),
    ['ECHO', 'end'] as const,
  ]) {
    await writer.run(name, word);
    expect(plainReply(await admin.client.receive())).toContain(
      `${writer.address}] "${name}" "${word}"`,
    );
  }
});

describe('SLOWLOG', () => {
  const slowCalls = async (...args: string[]) => (await admin.run(...args)) as SlowCall[];

  it.each([false, true])('merges by time, and names real clients (remote: %s)', async (remote) => {
    shards.areRemote = remote;
    const writer = await connect(3, 'writer');
    expect(await admin.run('SLOWLOG', 'RESET')).toBe('OK');
    configure({ slowLogSlowerThanUs: 0 });
    const written = [keys[1], keys[0], keys[2], keys[1]];
    for (const key of written) {
      await writer.run('SET', key, 'v');
      const endedMs = Date.now();
      await until(() => Date.now() > endedMs + 1);
    }
    configure({ slowLogSlowerThanUs: -1 });
    const calls = await slowCalls('SLOWLOG', 'GET', '-1');
    expect(calls.map((call) => call.slice(3))).toEqual(
      written.toReversed().map((key) => [['SET', key, 'v'], writer.address, 'writer']),
    );
    expect(new Set(calls.map(([id]) => id)).size).toBe(4);
    expect(await slowCalls('COMMANDLOG', 'GET', '2', 'SLOW')).toEqual(calls.slice(0, 2));
    expect(await admin.run('SLOWLOG', 'LEN')).toBe(4);
    expect(await admin.run('COMMANDLOG', 'RESET', 'SLOW')).toBe('OK');
    expect(await admin.run('COMMANDLOG', 'LEN', 'SLOW')).toBe(0);
  });

  it('says which process is missing', async () => {
    await admin.run('SLOWLOG', 'RESET');
    shards.unreachable.add(1);
    expect(await admin.run('SLOWLOG', 'GET')).toEqual(error(/^CLUSTERDOWN .*shard 1 of machine 1/));
    expect(await admin.run('SLOWLOG', 'LEN')).toEqual(error(/^CLUSTERDOWN /));
    expect(await admin.run('SLOWLOG', 'RESET')).toEqual(error(/^INDETERMINATE /));
    expect(await admin.run('SLOWLOG', 'GET', 'REACHABLE', '5')).toEqual([]);
    expect(await admin.run('SLOWLOG', 'GET', '-2')).toEqual(error(/^ERR count/));
  });
});

describe('INFO', () => {
  it.each([false, true])('counts commands, errors and bytes once (remote: %s)', async (remote) => {
    shards.areRemote = remote;
    const writer = await connect(3);
    await admin.run('CONFIG', 'RESETSTAT');
    for (const key of keys) {
      await writer.run('SET', key, 'v'.repeat(10_000));
      await writer.run('INCR', key);
      await writer.run('GET', key);
    }
    await writer.run('INFO', 'keyspace');
    const text = await infoOf('all');
    expect(text).toMatch(/^cmdstat_set:calls=3,.*failed_calls=0\b/m);
    expect(text).toMatch(/^cmdstat_incr:calls=3,.*failed_calls=3\b/m);
    expect(text).toContain('cmdstat_info:calls=1,');
    expect(text).toContain('# Errorstats\r\nerrorstat_ERR:count=3\r\n\r\n');
    expect(text).toContain('db0:keys=3,');
    // RESETSTAT and the writer's INFO count too.
    expect(fieldIn(text, 'total_commands_processed')).toBe(11);
    expect(fieldIn(text, 'keyspace_hits')).toBe(3);
    for (const name of ['total_net_input_bytes', 'total_net_output_bytes']) {
      expect(Math.round(fieldIn(text, name) / 10_000)).toBe(3);
    }
  });

  it('counts listening clients once, although they have a proxy in each shard', async () => {
    await (await connect(1)).run('CLIENT', 'TRACKING', 'ON', 'BCAST');
    await (await connect(2)).run('SUBSCRIBE', 'news');
    await (await connect(3)).run('MONITOR');
    const text = await infoOf('clients');
    const kinds = ['connected', 'tracking', 'pubsub', 'monitor'];
    expect(kinds.map((kind) => fieldIn(text, `${kind}_clients`))).toEqual([4, 1, 1, 1]);
  });

  it('counts the memory of one member of each shard', async () => {
    configure({ maxmemoryBytes: 2 ** 40 });
    for (const key of keys) await admin.run('SET', key, 'v'.repeat(1_000_000));
    const text = await infoOf('memory');
    expect(Math.round(fieldIn(text, 'used_memory_dataset') / 1e6)).toBe(3);
    expect(text).toContain('maxmemory_human:3.00T');
  });

  it('stays available without a process, says so, and counts the errors for its keys', async () => {
    expect(await infoOf('stats')).toMatch(/kiwi_processes:4\r\nkiwi_missing_processes:0\r\n$/);
    await admin.run('CONFIG', 'RESETSTAT');
    shards.unreachable.add(2);
    expect(await (await connect(1)).run('GET', keys[2])).toEqual(error(/^CLUSTERDOWN/));
    const text = await infoOf('errorstats');
    expect(text).toContain('kiwi_missing_processes:1\r\nkiwi_missing:shard 2 of machine 1\r\n');
    expect(text).toContain('errorstat_CLUSTERDOWN:count=1\r\n');
  });
});

it('a cluster client gets the answers of one process', async () => {
  configure({ mode: 'redirect' });
  admin = await connect(1, 'cluster');
  const other = await connect(2);
  expect(await namesIn()).toEqual(['cluster']);
  expect(await admin.run('CLIENT', 'KILL', 'ID', other.id)).toBe(0);
  expect(await infoOf('clients')).toContain('connected_clients:1\r');
});

it('a user without the permission reaches no other process', async () => {
  const users = shards.server(1).redis.context.shards?.users.copy as Users;
  users.set(users.changed('limited', ['on', 'nopass', '+@all', '-@dangerous'], null));
  const limited = await connect(1);
  await limited.run('AUTH', 'limited', 'any');
  for (const line of [`CLIENT KILL ID ${admin.id}`, 'CLIENT LIST', 'SLOWLOG GET', 'INFO']) {
    expect(await limited.run(...line.split(' '))).toEqual(error(/^NOPERM/));
  }
  expect(await admin.run('PING')).toBe('PONG');
});
