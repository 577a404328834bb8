import { afterEach, describe, expect, it } from '@jest/globals';
import { emptyBytes, noSettings } from '@kiwi/memory';
import type { MemorySettings } from '@kiwi/memory';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';
import type { TestClient } from '../testing/test-client.ts';

let cluster: MemoryCluster;
let leader: MemoryNode;
let client: TestClient;
afterEach(() => cluster.stop());

const limitBytes = 1_000_000;
const value = 'x'.repeat(4000);

async function start(): Promise<void> {
  cluster = await MemoryCluster.start(3);
  leader = await cluster.leader();
  client = cluster.client(leader);
  await cluster.until(() => leader.coordinator.stateMachine.features.has('fifthRevision'));
  await client.run('FEED', 'CREATE', 'f');
  await client.run('SET', 'hot', value);
}

function limit(maxmemoryPolicy: MemorySettings['maxmemoryPolicy']): void {
  const settings = { ...noSettings, maxmemoryPolicy, maxmemoryBytes: emptyBytes + limitBytes };
  leader.coordinator.memory.limit(settings);
}

/** Adds 2 MB of records with a command that a full node accepts. */
async function record(): Promise<void> {
  for (let i = 0; i < 500; i++) client.submit('EXPIRE', 'hot', String(1000 + i));
  await client.answers();
}

async function addKeys(count: number): Promise<void> {
  for (let i = 0; i < count; i++) client.submit('SET', `{k}${i}`, value);
  await client.answers();
}

/** The size of the feed, once all members have the same. */
async function agreedBytes(): Promise<number> {
  const stored = () => cluster.nodes.map(({ keyspace }) => JSON.stringify(keyspace.feeds.stored()));
  await cluster.until(() => new Set(stored()).size === 1);
  return leader.keyspace.feeds.bytes;
}

/** Waits for the feed to shrink, and fails if the cluster refuses or evicts for it. */
async function expectToGiveWay(): Promise<void> {
  const { memory, statistics } = leader.coordinator;
  let wasFull = false;
  await cluster.until(() => {
    wasFull ||= memory.isFull;
    return leader.keyspace.feeds.bytes < limitBytes / 2 && !memory.isOverloaded;
  });
  await record();
  expect(leader.keyspace.feeds.bytes).toBeLessThan(limitBytes / 2);
  expect(await agreedBytes()).toBeGreaterThan(limitBytes / 4);
  expect([wasFull, memory.isFull, statistics.evictedKeys]).toEqual([false, false, 0]);
}

describe('a feed', () => {
  it.each(['noeviction', 'allkeys-lru'] as const)('gives way to keys with %s', async (policy) => {
    await start();
    await record();
    limit(policy);
    await expectToGiveWay();
    expect(leader.coordinator.memory.refusalOf(0.8 * limitBytes)).toBeNull();
  });

  it.each(['leader', 'follower'] as const)('fits into the heap of a %s', async (role) => {
    await start();
    await record();
    const { memory } = (await cluster[role]()).coordinator;
    memory.limit(noSettings, { heapBytes: limitBytes, totalBytes: Infinity });
    await expectToGiveWay();
  });

  it('keeps nothing while keys fill the memory, and gets its room back', async () => {
    await start();
    limit('noeviction');
    await addKeys(300);
    await cluster.until(() => leader.keyspace.feeds.roomBytes === 0);
    await record();
    expect([await agreedBytes(), leader.coordinator.memory.isFull]).toEqual([0, true]);
    await client.run('FLUSHALL');
    await cluster.until(() => leader.keyspace.feeds.roomBytes > limitBytes / 4);
  });

  it('keeps a small share of a full cache', async () => {
    await start();
    limit('allkeys-random');
    await addKeys(300);
    await cluster.until(() => leader.keyspace.contentBytes <= limitBytes);
    expect(await agreedBytes()).toBeGreaterThan(limitBytes / 64);
    expect(leader.keyspace.feeds.bytes).toBeLessThan(limitBytes / 32);
  });

  it('stops growing while a disk is full', async () => {
    await start();
    leader.coordinator.memory.setFullDisk('1');
    await cluster.until(() => leader.keyspace.feeds.roomBytes < Infinity);
    await record();
    expect(await agreedBytes()).toBeLessThan(1_100_000);
    leader.coordinator.memory.setFullDisk(null);
    await cluster.until(() => leader.keyspace.feeds.roomBytes === Infinity);
  });
});
