import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { systemClock } from '@kiwi/raft-core';
import { openSocket } from '@kiwi/redis-client';
import { OracleServer, randomWrites } from '@kiwi/redis-oracle';
import { dataDigestOf as digestOf, defaultSettings, environmentOf } from '@kiwi/redis-server';
import { until } from '@kiwi/redis-server/testing';
import { MemoryCluster } from '@kiwi/coordinator/testing';
import type { MemoryNode } from '@kiwi/coordinator/testing';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { contentOf } from './testing/redis-copy.ts';
import { UpstreamLink } from './upstream-link.ts';

const describeWithRedis = needs(describe, 'redis-server-7.2');
const failovers = 6;

describeWithRedis('Members that lose their leader', () => {
  let redis: OracleServer;
  let source: RespClient;
  let cluster: MemoryCluster;
  let upstreams: readonly UpstreamLink[];

  beforeEach(async () => {
    // The load fills the default backlog of 1 MB within a slow election.
    redis = await OracleServer.start({
      'repl-diskless-sync-delay': '0',
      'repl-backlog-size': '64mb',
    });
    source = await RespClient.connect({ port: redis.port });
    cluster = await MemoryCluster.start(3, {}, { clock: systemClock });
    upstreams = cluster.nodes.map(
      ({ coordinator }) =>
        new UpstreamLink({
          ...environmentOf(),
          dial: openSocket,
          shards: null,
          spoolDisk: null,
          parameters: { logUnlessChosen: () => Promise.resolve(null) },
          coordinator,
          logger: silentLogger,
          settings: defaultSettings,
          tls: () => ({}),
        }),
    );
    for (const upstream of upstreams) upstream.start();
  });
  afterEach(async () => {
    for (const upstream of upstreams) upstream.stop();
    await source.close();
    await Promise.all([cluster.stop(), redis.stop()]);
  });

  const stateOf = ({ coordinator }: MemoryNode) => coordinator.stateMachine.followed.state;
  const linkedLeader = (except: MemoryNode | null) =>
    cluster.nodes.find(
      (node) => node !== except && node.coordinator.isLeader && stateOf(node)?.isLinked === true,
    );

  const infoField = async (name: string) =>
    Number(
      new RegExp(`${name}:(\\d+)`).exec(String(plainReply(await source.command('INFO'))))?.[1],
    );

  /** Writes random data without deadlines, and counts, until `stop` returns true. */
  async function load(stop: () => boolean): Promise<number> {
    const client = await RespClient.connect({ port: redis.port });
    const writes = randomWrites(3, 20_000).filter(
      ({ args }) => !/^(b[lrz]|flush)|ex|restore|px/i.test(args.join(' ')),
    );
    let rounds = 0;
    for (; !stop(); rounds++) {
      const some = writes.slice((rounds * 5) % writes.length).slice(0, 5);
      await client.pipeline([
        ...some.flatMap(({ db, args }) => [['SELECT', String(db)], args]),
        ...[['SELECT', '9'], ['MULTI'], ['INCR', 'rounds'], ['RPUSH', 'list', 'x'], ['EXEC']],
      ]);
    }
    await client.close();
    return rounds;
  }

  it('continue with the next command of the Redis, without another full sync', async () => {
    let isOver = false;
    const loading = load(() => isOver);
    const [first] = cluster.nodes as [MemoryNode];
    const { replicaOf } = first.coordinator.stateMachine;
    const client = cluster.client(first);
    expect(await client.submitted(replicaOf, 'REPLICAOF', '127.0.0.1', `${redis.port}`)).toBe(
      '+OK\r\n',
    );
    for (let i = 0; i < failovers; i++) {
      await until(() => linkedLeader(null) !== undefined);
      const leader = await cluster.leader();
      // The former leader does not know that it is one no longer, and still receives data.
      cluster.isolate(leader);
      await until(() => linkedLeader(leader) !== undefined);
      // The new leader inherits `isLinked`. Only newer data show that it has connected.
      const offset = await infoField('master_repl_offset');
      await until(() => cluster.nodes.some((node) => (stateOf(node)?.offset ?? 0) > offset));
      cluster.heal();
    }
    isOver = true;
    const rounds = await loading;
    const haveAll = async () => {
      const last = await infoField('master_repl_offset');
      return cluster.nodes.every((node) => stateOf(node)?.offset === last);
    };
    await until(haveAll);
    const { digest } = (await contentOf(source)) as { digest: string };
    expect(cluster.nodes.map(({ keyspace }) => digestOf(keyspace))).toEqual([
      ...[digest, digest, digest],
    ]);
    expect(String(first.keyspace.databases[9]?.peek('rounds'))).toBe(String(rounds));
    expect(await infoField('sync_full')).toBe(1);
    expect(await infoField('sync_partial_ok')).toBeGreaterThanOrEqual(failovers);
  });
});
