import { afterEach, describe, expect, it } from '@jest/globals';
import { maxmemoryPolicies } from '@kiwi/kernel';
import { inMemory } from '@kiwi/keyspace';
import { MemoryRuns } from '@kiwi/keyspace/testing';
import { emptyBytes, noSettings, unlimitedCapacity } from '@kiwi/memory';
import type { MemorySettings } from '@kiwi/memory';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

const evicting: MemorySettings = { ...noSettings, maxmemoryPolicy: 'allkeys-random' };
const keyCount = 60;
const valueBytes = 50_000;

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

/** Fills a cluster with large values that have deadlines. Returns its leader. */
async function filled(nodes: number): Promise<MemoryNode> {
  cluster = await MemoryCluster.start(nodes);
  const leader = await cluster.leader();
  const client = cluster.client(leader);
  for (let i = 0; i < keyCount; i++) {
    await client.run('SET', `key ${i}`, 'x'.repeat(valueBytes), 'EX', String(1000 + i));
  }
  await cluster.until(() => cluster.nodes.every((node) => keysOf(node) === keyCount));
  return leader;
}

async function moveToDisk({ keyspace }: MemoryNode): Promise<void> {
  keyspace.diskSettings = { ...inMemory, memoryBytes: 0 };
  await new MemoryRuns().save(keyspace);
}

function bound({ coordinator }: MemoryNode, totalBytes: number, settings = evicting): void {
  coordinator.memory.limit(settings, { ...unlimitedCapacity, totalBytes });
}

const keysOf = ({ keyspace }: MemoryNode): number => keyspace.databases[0]?.size ?? 0;

describe('a node with its data on disk', () => {
  it('holds more than its capacity', async () => {
    const leader = await filled(1);
    await moveToDisk(leader);
    bound(leader, 1_000_000, noSettings);
    expect(leader.coordinator.memory.isFull).toBe(false);
    expect(leader.coordinator.memory.refusalOf(900_000)).toBeNull();
  });

  it.each(maxmemoryPolicies.filter((policy) => policy !== 'noeviction'))(
    'evicts by %s down to `maxmemory`, without reading the values',
    async (maxmemoryPolicy) => {
      const leader = await filled(1);
      await moveToDisk(leader);
      const maxmemoryBytes = emptyBytes + leader.keyspace.contentBytes - 20 * valueBytes;
      bound(leader, Infinity, { ...noSettings, maxmemoryPolicy, maxmemoryBytes });
      await cluster.until(() => emptyBytes + leader.keyspace.contentBytes <= maxmemoryBytes);
      expect(keysOf(leader)).toBe(keyCount - 20);
      expect(leader.keyspace.disk?.records.statistics.bytesRead).toBeLessThan(10 * valueBytes);
    },
  );

  it('refuses writes when its memory is full all the same, because eviction frees none', async () => {
    const leader = await filled(1);
    await moveToDisk(leader);
    bound(leader, 1);
    await cluster.sleep(1000);
    expect([leader.coordinator.memory.isFull, keysOf(leader)]).toEqual([true, keyCount]);
  });

  it('does not make the leader evict keys', async () => {
    const leader = await filled(3);
    const follower = await cluster.follower();
    await moveToDisk(follower);
    bound(leader, Infinity);
    bound(follower, 1);
    await cluster.sleep(2000);
    expect(keysOf(leader)).toBe(keyCount);
  });

  it.each(['totalBytes', 'heapBytes'] as const)(
    'evicts for a member that keeps all in memory and exceeds its %s',
    async (limit) => {
      const leader = await filled(3);
      const { keyspace, coordinator } = await cluster.follower();
      await moveToDisk(leader);
      bound(leader, Infinity);
      const used = () => (limit === 'heapBytes' ? keyspace.heapBytes : keyspace.memoryBytes);
      const bytes = used() - 3 * valueBytes;
      coordinator.memory.limit(noSettings, { ...unlimitedCapacity, [limit]: bytes });
      await cluster.sleep(5000);
      expect(used()).toBeLessThanOrEqual(bytes);
      expect(keysOf(leader)).toBeGreaterThanOrEqual(keyCount - 5);
    },
  );
});
