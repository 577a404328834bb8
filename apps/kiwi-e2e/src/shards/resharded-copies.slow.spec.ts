import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { KiwiCluster, patientFlags, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { Connections } from './connections.ts';
import type { Connection } from './connections.ts';
import { operate } from './machines.ts';

const connections = new Connections();
const names = Array.from({ length: 200 }, (_, i) => `key${i}`);
let cluster: KiwiCluster;
let server: OracleServer;
let [kiwi, redis] = [] as unknown as [Connection, Connection];

/** Database 1 gets pinned. A write that is applied twice shows. */
async function write(client: Connection): Promise<void> {
  const counts = names.map((key) => ['INCR', key]);
  await client.pipeline(['SELECT', '1'], ...counts, ['SELECT', '0'], ...counts);
}

async function contentOf(client: Connection): Promise<string> {
  const reads = (db: string) => [['SELECT', db], ['DBSIZE'], ['MGET', ...names]];
  return JSON.stringify(await client.pipeline(...reads('1'), ...reads('0')));
}

async function untilEqual(copy: Connection, original: Connection): Promise<void> {
  const expected = await contentOf(original);
  await waitUntil('the copy is complete', async () => (await contentOf(copy)) === expected);
}

const exportTo = (name: string, ...flags: string[]) =>
  operate(cluster.node(0), 'export', join(cluster.directory, name), ...flags);

needs(describe, 'redis-server-7.2')('a node that grows from one shard to three', () => {
  beforeAll(async () => {
    cluster = await KiwiCluster.prepared(1, [...patientFlags, '--shards=3']);
    cluster.node(0).launch(['--shards=1']);
    await waitUntil('the node listens', () =>
      cluster
        .node(0)
        .status()
        .then(Boolean, () => false),
    );
    server = await OracleServer.start();
    redis = await connections.open(server.port);
    await redis('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
  });
  afterAll(async () => {
    await connections.closeAll();
    await Promise.all([cluster.destroy(), server.stop()]);
  });

  it('gives replicas, exports and imports every key before and after', async () => {
    // It keeps its pinned database and its replica while one shard is in use.
    const node = cluster.node(0);
    await write(await connections.open(node.port));
    expect(await operate(node, 'pin', '1')).toBe('Pinned databases: 1\n');
    await node.stop();
    await node.start();
    expect(await operate(node, 'pin')).toBe('Pinned databases: 1\n');
    kiwi = await connections.open(node.port + 1);
    await redis('REPLICAOF', '127.0.0.1', String(node.port));
    await untilEqual(redis, kiwi);
    await redis('CLIENT', 'KILL', 'TYPE', 'master');
    await kiwi('FLUSHALL');
    await write(kiwi);
    await untilEqual(redis, kiwi);
    const first = await connections.open(node.port);
    expect(await first('INFO', 'stats')).toMatch(/sync_full:1\r\nsync_partial_ok:1\r/);
    expect(await exportTo('whole.rdb', '--whole-streams')).toContain('Exported 400 keys');

    // It gives that replica every key once after the slots have moved.
    await redis('REPLICAOF', 'NO', 'ONE');
    await operate(cluster.node(0), 'reshard', '3', '--force');
    await redis('REPLICAOF', '127.0.0.1', String(cluster.node(0).port));
    await untilEqual(redis, kiwi);
    await write(kiwi);
    await untilEqual(redis, kiwi);
    await redis('REPLICAOF', 'NO', 'ONE');

    // It exports and imports all keys.
    const before = await contentOf(kiwi);
    expect(await exportTo('all.rdb')).toContain('Exported 400 keys');
    await kiwi('FLUSHALL');
    await operate(cluster.node(0), 'import', join(cluster.directory, 'all.rdb'));
    expect(await contentOf(kiwi)).toBe(before);

    // It follows a Redis by the slots that its shards own, and pins nothing meanwhile.
    await write(redis);
    expect(await kiwi('REPLICAOF', '127.0.0.1', String(server.port))).toBe('OK');
    await untilEqual(kiwi, redis);
    await redis.pipeline(
      ['DEL', ...names.slice(50)],
      ['MSET', ...names.flatMap((key) => [key, '7'])],
    );
    await write(redis);
    await untilEqual(kiwi, redis);
    await expect(operate(cluster.node(0), 'pin', '2')).rejects.toThrow('follows a Redis');
  });
});
