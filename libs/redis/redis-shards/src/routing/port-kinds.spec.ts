import { afterEach, describe, expect, it } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import { memberView } from '@kiwi/redis-server/testing';
import type { MemoryServer, MemoryServerOptions } from '@kiwi/redis-server/testing';
import { encodeCommand } from '@kiwi/resp-protocol';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { ClusterMap, Machine } from '@kiwi/sharding';
import { MemoryShards } from '../testing/memory-shards.ts';

const cleanUps: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function connect(server: MemoryServer) {
  const client = await server.connect();
  cleanUps.push(() => client.close());
  return async (...command: string[]): Promise<unknown> => {
    const reply = await client.command(...command);
    return reply.type === 'error' ? reply.line : plainReply(reply);
  };
}

const machine = (id: number, more: Partial<Machine> = { clusterPort: 17_379 }): Machine => ({
  id,
  host: `m${id}`,
  port: 7379,
  clientHost: `m${id}`,
  clientPort: 7379,
  zone: '',
  isLeaving: false,
  version: 1,
  ...more,
});

/** Two shards with a key each, and a client of the first process. Machine 1 leads both. */
async function start(options: MemoryServerOptions, machines = [machine(1), machine(2)]) {
  const shards = await MemoryShards.start(2, options);
  cleanUps.push(() => shards.stop());
  const members = [{ id: 1, isVoter: true, health: 'steady' as const }];
  const record = { term: 1, version: 1, leader: 1, members, removed: [] };
  const map: ClusterMap = { clusterId: '', replicas: 1, machines, shards: [record, record] };
  const keys = [shards.keyOf(0), shards.keyOf(1)] as const;
  for (const [shard, key] of keys.entries()) {
    const { redis } = shards.server(shard);
    Object.assign(redis.context.shards ?? {}, { map });
    await new Promise((received) => {
      const client = { remote: { host: '127.0.0.1', port: 1 }, received, closed: () => undefined };
      redis.connectInProcess(client).send(encodeCommand(['SET', key, 'v']));
    });
  }
  return { shards, keys, ask: await connect(shards.server(0)) };
}

const leaderPorts = (slots: unknown) => (slots as unknown[][][]).map((range) => range[2]?.[1]);

describe('the main port of a machine with shards', () => {
  it('shows all keys, and sends cluster clients to the cluster ports', async () => {
    const { ask } = await start({});
    expect(await ask('DBSIZE')).toBe(2);
    expect(leaderPorts(await ask('CLUSTER', 'SLOTS'))).toEqual([17_379, 17_380]);
    expect(await ask('CLUSTER', 'NODES')).toMatch(/^\w+ m1:17379@\d+ myself,master .*\n.*\n$/);
    expect(await ask('INFO')).toMatch(/redis_mode:standalone[^]*role:master/);
  });

  it('names itself while a machine has no cluster port, until that has left', async () => {
    const portsBeside = async (other: Machine) =>
      leaderPorts(await (await start({}, [machine(1), other])).ask('CLUSTER', 'SLOTS'));
    expect(await portsBeside(machine(2, {}))).toEqual([7379, 7380]);
    expect(await portsBeside(machine(2, { isLeaving: true }))).toEqual([17_379, 17_380]);
    // This founder has not started yet.
    expect(await portsBeside(machine(2, { clusterPort: 0 }))).toEqual([17_379, 17_380]);
  });

  it('names itself in mode redirect', async () => {
    const { ask } = await start({ settings: { mode: 'redirect' } });
    expect(leaderPorts(await ask('CLUSTER', 'SLOTS'))).toEqual([7379, 7380]);
  });
});

describe('the cluster port', () => {
  it('serves one shard, until the client asks for all', async () => {
    const { ask, keys } = await start({ portKind: 'cluster' });
    expect(await ask('KEYS', '*')).toEqual([keys[0]]);
    expect(await ask('GET', keys[1])).toBe(`MOVED ${keySlot(keys[1])} m1:17380`);
    expect(await ask('INFO')).toMatch(/redis_mode:cluster[^]*cluster_enabled:1/);
    expect(await ask('HELLO')).toContain('cluster');
    await ask('CLUSTER', 'FORWARD');
    expect(await ask('DBSIZE')).toBe(2);
  });

  it("sends the clients of a follower to the leader's cluster port", async () => {
    const { ask, keys, shards } = await start({ portKind: 'cluster' });
    const { node, coordinator } = shards.server(0).redis.context;
    Object.assign(node, { leader: '1002' });
    Object.defineProperty(coordinator, 'isLeader', { value: false });
    const moved = `MOVED ${keySlot(keys[0])} m2:17379`;
    expect(await ask('SET', keys[0], 'w')).toBe(moved);
  });

  it('names cluster ports in INFO and ROLE', async () => {
    const { ask, shards } = await start({ portKind: 'cluster' });
    const { node, coordinator } = shards.server(0).redis.context;
    Object.assign(node, { clustered: true, members: [memberView('1'), memberView('1002')] });
    expect(await ask('INFO', 'replication')).toContain('slave0:ip=m2,port=17379,');
    Object.assign(node, { leader: '1002' });
    Object.defineProperty(coordinator, 'isLeader', { value: false });
    expect(await ask('ROLE')).toEqual(['slave', 'm2', 17_379, 'connected', expect.any(Number)]);
  });
});

describe('a process that only forwards', () => {
  async function forwarderThatHears(news: object) {
    const forwarder = await (await start({})).shards.addForwarder();
    Object.assign(forwarder.redis.context.shards?.users ?? {}, news);
    return connect(forwarder);
  }

  it.each([
    [false, 'master'],
    [true, 'replica'],
  ])('greets by whether shard 0 follows a Redis: %s', async (isFollowing, role) => {
    const ask = await forwarderThatHears({ isFollowing });
    expect(await ask('HELLO')).toContain(role);
  });

  it('admits only modest subscribers when the names of the cluster are at their limit', async () => {
    const ask = await forwarderThatHears({ subscribedBytes: 64 * 2 ** 20 });
    expect(JSON.stringify(await ask('SUBSCRIBE', 'x'.repeat(257)))).toContain('OOM');
    expect(await ask('SUBSCRIBE', 'x')).toEqual(['subscribe', 'x', 1]);
  });
});

describe('the replica port', () => {
  it.each(['proxy', 'redirect'] as const)('shows all keys in mode %s', async (mode) => {
    const { ask, keys } = await start({ portKind: 'replica', settings: { mode } });
    expect(await ask('DBSIZE')).toBe(2);
    expect(await ask('GET', keys[1])).toBe('v');
  });

  it('has the role of a replica, also in a process that only forwards', async () => {
    const { ask, shards } = await start({ portKind: 'replica' });
    for (const one of [ask, await connect(await shards.addForwarder({ portKind: 'replica' }))]) {
      expect(await one('INFO')).toMatch(/redis_mode:standalone[^]*role:slave[^]*link_status:up/);
      expect(await one('ROLE')).toContain('slave');
      expect(await one('HELLO')).toContain('replica');
    }
  });

  it("names the leader's main port in a process that is no member", async () => {
    const { ask, shards } = await start({ portKind: 'replica' });
    Object.assign(shards.server(0).redis.context.node, { isMember: false, leader: null });
    expect(await ask('ROLE')).toEqual(['slave', 'm1', 7379, 'connected', expect.any(Number)]);
  });

  it('refuses writes, also in transactions and scripts', async () => {
    const { ask, keys } = await start({ portKind: 'replica' });
    const run = (name: string) => `return redis.call('${name}', KEYS[1])`;
    for (const key of keys) {
      expect(await ask('DEL', key)).toMatch(/^READONLY /);
      await ask('MULTI');
      expect(await ask('DEL', key)).toMatch(/^READONLY /);
      expect(await ask('EXEC')).toMatch(/^EXECABORT /);
      expect(await ask('EVAL', run('DEL'), '1', key)).toMatch(/Write commands are not allowed/);
      const sha = String(await ask('SCRIPT', 'LOAD', run('DEL')));
      expect(await ask('EVALSHA', sha, '1', key)).toMatch(/Write commands are not allowed/);
      await ask('MULTI');
      await ask('EVAL', run('DEL'), '1', key);
      await ask('EXEC');
      expect(await ask('EVAL', run('GET'), '1', key)).toBe('v');
    }
    expect(await ask('FLUSHALL')).toMatch(/^READONLY /);
  });
});
