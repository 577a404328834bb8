import { afterEach, expect, it } from '@jest/globals';
import type { EvictionPolicy } from '@kiwi/keyspace';
import { noSettings, unlimitedCapacity } from '@kiwi/memory';
import { MemoryCluster } from '../testing/memory-cluster.ts';

const valueBytes = 100_000;

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

/** The 30 values take three times their estimate on one member, which is 90 % of its heap. */
async function underestimated(role: 'leader' | 'follower', maxmemoryPolicy: EvictionPolicy) {
  cluster = await MemoryCluster.start(3);
  const { coordinator, keyspace } = await cluster[role]();
  const capacity = { ...unlimitedCapacity, heapBytes: 75 * valueBytes };
  for (const node of cluster.nodes) {
    node.coordinator.memory.limit({ ...noSettings, maxmemoryPolicy }, capacity);
  }
  const client = cluster.client(await cluster.leader());
  for (let i = 0; i < 30; i++) await client.run('SET', `${i}`, 'x'.repeat(valueBytes));
  await cluster.sleep(100);
  // No further collection comes.
  const liveBytes = 3 * keyspace.heapBytes;
  coordinator.memory.watchHeap({
    heapLimitBytes: 100 * valueBytes,
    liveHeapBytes: () => liveBytes,
  });
  await cluster.sleep(1_000);
  return client;
}

const fullNodes = () => cluster.nodes.filter(({ coordinator }) => coordinator.memory.isFull).length;

it.each(['leader', 'follower'] as const)(
  'a %s with a high heap makes the cluster full, until keys are deleted',
  async (role) => {
    const client = await underestimated(role, 'noeviction');
    expect(fullNodes()).toBe(3);
    await client.run('DEL', ...'01234567'.split(''));
    await cluster.sleep(300);
    expect(fullNodes()).toBe(0);
  },
);

it('a cache evicts no more than the excess', async () => {
  const client = await underestimated('follower', 'allkeys-random');
  expect([await client.run('DBSIZE'), fullNodes()]).toEqual([':24\r\n', 0]);
});
