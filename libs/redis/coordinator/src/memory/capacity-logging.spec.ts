import { afterEach, expect, it } from '@jest/globals';
import { inMemory } from '@kiwi/keyspace';
import { MemoryRuns } from '@kiwi/keyspace/testing';
import { noSettings, unlimitedCapacity } from '@kiwi/memory';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

const megabyte = 1_000_000;
/** With its working memory, the small member has room for the source and 16 copies. */
const small = { ...unlimitedCapacity, heapBytes: 8 * megabyte };

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

async function start() {
  cluster = await MemoryCluster.start(3);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  follower.coordinator.memory.limit(noSettings, small);
  await cluster.sleep(300);
  await cluster.client(leader).run('SET', 'source', 'x'.repeat(megabyte));
  await cluster.sleep(300);
  return { leader, follower };
}

/** Every node copies at once. Returns the number of copies, on which all must agree. */
async function copies(): Promise<number> {
  const replies = cluster.nodes.map((node) => {
    const client = cluster.client(node);
    for (let i = 0; i < 12; i++) client.submit('COPY', 'source', `${node.id} ${i}`);
    return client.answers();
  });
  const count = (await Promise.all(replies)).join('').split(':1').length - 1;
  for (const node of cluster.nodes) {
    expect(await cluster.client(node).run('DBSIZE')).toBe(`:${count + 1}\r\n`);
  }
  return count;
}

const lastIndex = ({ raft }: MemoryNode) => raft.status.lastIndex;

it('the smallest member limits the results of all clients, until keys are deleted', async () => {
  const { leader } = await start();
  expect(await copies()).toBe(16);
  const client = cluster.client(leader);
  expect(await client.exec(null, ['COPY', 'source', 'more'])).toMatch(/^\*1\r\n-OOM/);
  await client.run('DEL', `${leader.id} 0`);
  expect(await client.run('COPY', 'source', 'more')).toBe(':1\r\n');
});

it('a new leader keeps the limit', async () => {
  const { leader } = await start();
  await cluster.crash(leader);
  expect(await copies()).toBe(16);
});

it('a member that is down counts until the data have outgrown it', async () => {
  const { leader, follower } = await start();
  await cluster.crash(follower);
  await cluster.sleep(61_000);
  expect(await copies()).toBe(16);
  const client = cluster.client(leader);
  await client.run('SET', 'plain', 'x'.repeat(megabyte));
  expect(await client.run('COPY', 'source', 'more')).toBe(':1\r\n');
});

it('a new leader minds the last one while that is down', async () => {
  const { leader, follower } = await start();
  follower.coordinator.memory.limit(noSettings);
  leader.coordinator.memory.limit(noSettings, small);
  await cluster.sleep(300);
  await cluster.crash(leader);
  await cluster.sleep(10_000);
  expect(await copies()).toBe(16);
});

it('pipelines exceed maxmemory by one result', async () => {
  const { leader } = await start();
  leader.coordinator.memory.limit({ ...noSettings, maxmemoryBytes: 5.5 * megabyte });
  const client = cluster.client(leader);
  for (let i = 0; i < 12; i++) client.submit('COPY', 'source', `${i}`);
  await client.answers();
  expect(await client.run('DBSIZE')).toBe(':5\r\n');
});

it('a leader with its data on disk minds a member without', async () => {
  const { keyspace } = (await start()).leader;
  keyspace.diskSettings = { ...inMemory, memoryBytes: 0 };
  await new MemoryRuns().save(keyspace);
  expect(await copies()).toBe(16);
});

it('small writes and idle time add no entries', async () => {
  const { leader } = await start();
  const client = cluster.client(leader);
  await client.run('INCR', 'n');
  const before = lastIndex(leader);
  for (let i = 0; i < 10; i++) await client.run('INCR', 'n');
  await cluster.sleep(6_000);
  expect(lastIndex(leader)).toBe(before + 10);
});
