import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ask, calmFlags, KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';

const host = '127.0.0.1';
let cluster: KiwiCluster;
const clients: Redis[] = [];

beforeAll(async () => {
  cluster = await KiwiCluster.start(3, calmFlags);
  // A node names the main ports of its peers until they have announced their replica ports.
  const mainPorts = cluster.nodes.map(({ port }) => String(port));
  for (const node of cluster.nodes) {
    await waitUntil('it knows the replica ports', async () => {
      const replicas = (await ask(node, 'SENTINEL', 'REPLICAS', 'cache')) as string[][];
      const ports = replicas.map((fields) => fields[fields.indexOf('port') + 1] ?? '');
      return ports.length === 2 && !ports.some((port) => mainPorts.includes(port));
    });
  }
});
afterAll(async () => {
  for (const client of clients) client.disconnect();
  await cluster.destroy();
});

/** A client that knows the nodes as Sentinels. */
function sentinelClient(failoverDetector: boolean, role: 'master' | 'slave' = 'master'): Redis {
  const sentinels = cluster.nodes.map(({ port }) => ({ host, port }));
  const client = new Redis({ sentinels, name: 'cache', failoverDetector, role });
  client.on('error', () => undefined);
  clients.push(client);
  return client;
}

async function usesLeader(client: Redis, leader: KiwiProcess): Promise<void> {
  const port = async () => ((await client.config('GET', 'port')) as string[])[1];
  await waitUntil('it uses the leader', async () => (await port()) === String(leader.port));
}

const nextLeader = (last: KiwiProcess): Promise<KiwiProcess> =>
  waitUntil('there is a new leader', async () => {
    const leader = await cluster.leader();
    return leader === last ? null : leader;
  });

it('node-redis reads from replicas, and writes to the leader', async () => {
  const sentinelRootNodes = cluster.nodes.map(({ port }) => ({ host, port }));
  const client = createSentinel({ name: 'cache', sentinelRootNodes, replicaPoolSize: 1 });
  client.on('error', () => undefined);
  await client.connect();
  try {
    await client.set('key', 'first');
    expect(await client.get('key')).toBe('first');
    expect(await client.sendCommand(true, ['ROLE'])).toContain('slave');
  } finally {
    await client.destroy();
  }
});

it('clients that are set up for Sentinel follow the leader', async () => {
  const first = await cluster.leader();
  const detecting = sentinelClient(true);
  await detecting.set('key', 'value');
  await usesLeader(detecting, first);
  // ioredis uses no server whose role is not the wanted one.
  const reader = sentinelClient(false, 'slave');
  expect(await reader.get('key')).toBe('value');
  await expect(reader.set('key', 'other')).rejects.toThrow(/^READONLY/);

  // The old leader still answers, so only the message makes the client move.
  const [witness] = await cluster.followers();
  const subscriber = new Redis({ host, port: witness?.port ?? 0 });
  clients.push(subscriber);
  const messages: string[] = [];
  subscriber.on('message', (_, message) => messages.push(message));
  await subscriber.subscribe('+switch-master');
  await detecting.call('RAFT.TRANSFER_LEADER');
  const second = await nextLeader(first);
  await usesLeader(detecting, second);
  const change = `mymaster ${host} ${first.port} ${host} ${second.port}`;
  await waitUntil('subscribers know the new leader', () => messages.includes(change));
  detecting.disconnect();

  const redis = sentinelClient(false);
  await usesLeader(redis, second);
  await second.kill();
  const third = await nextLeader(second);
  await usesLeader(redis, third);
  expect(await redis.get('key')).toBe('value');
  expect(await reader.keys('*')).toEqual(['key']);
  reader.disconnect();

  await third.kill();
  const last = cluster.nodes.find(({ running }) => running);
  const survivor = new Redis({ host, port: last?.port ?? 0, enableReadyCheck: false });
  clients.push(survivor);
  const hasNoMaster = async () =>
    (await survivor.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'cache')) === null;
  await waitUntil('there is no master without a majority', hasNoMaster);
});
