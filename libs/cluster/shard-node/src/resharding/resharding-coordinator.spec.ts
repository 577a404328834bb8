import { describe, expect, it } from '@jest/globals';
import { receiptsKeptMs } from '@kiwi/state-machine';
import { ReshardingCluster, keysOf } from '../testing/resharding-cluster.ts';
import { expectEven, isIn, planned } from '../testing/plan-checks.ts';
import { stalledMs } from './resharding-coordinator.ts';

it('one shard becomes four, three and one, with all keys', async () => {
  const cluster = new ReshardingCluster(1);
  cluster.groups[0]?.log(...Array.from({ length: 100 }, (_, i) => `SET key${i} ${i}`));
  for (const shards of [4, 3, 1]) {
    await cluster.request({ shards });
    await cluster.coordinate();
    expectEven(cluster, shards);
    expect(cluster.groups.map(keysOf).reduce((sum, keys) => sum + keys)).toBe(100);
  }
});

it('growing again during the retirement reuses the groups', async () => {
  const cluster = await planned(4, 2);
  const leader = cluster.newLeader();
  await cluster.coordinate(leader, isIn(cluster, 'ending'));
  await cluster.time.advance(receiptsKeptMs / 2);
  await cluster.request({ shards: 3 });
  await cluster.coordinate(leader);
  expectEven(cluster, 3);
  expect(cluster.foundings).toBe(0);
});

it('shard 0 has all keys after a stop at no slots, until another change begins', async () => {
  const cluster = await planned(1, 2);
  const leader = cluster.newLeader();
  await cluster.coordinate(leader, isIn(cluster, 'moving'));
  leader.callsLeft = 0;
  expect(cluster.groups[0]?.slots.hasAllKeys).toBe(false);
  await cluster.result(cluster.newLeader().admin.stop(''));
  await cluster.coordinate();
  expect(cluster.groups[0]?.slots.stored()).toMatchObject({ count: 2, keepsAllSlots: true });
  await cluster.request({ shards: 2 });
  await cluster.coordinate();
  expectEven(cluster, 2);
});

it('a new leader does not begin the wait for the retirement again', async () => {
  const cluster = await planned(2, 1);
  const former = cluster.newLeader();
  await cluster.coordinate(former, isIn(cluster, 'ending'));
  await cluster.time.advance(receiptsKeptMs - 1_000);
  expect(former.coordinator.waiting).toBeNull();
  former.callsLeft = 0;
  await cluster.coordinate();
  expect(cluster.time.now()).toBeLessThan(receiptsKeptMs + 5_000);
});

it('a shard that is down delays only its own slots, and the coordinator says so', async () => {
  const cluster = await planned(2, 4);
  const leader = cluster.newLeader();
  await cluster.coordinate(leader, () => cluster.shares[2] !== undefined && cluster.shares[2] > 0);
  cluster.down.add(1);
  await cluster.time.advance(stalledMs - 500);
  expect(leader.coordinator.waiting).toBeNull();
  await cluster.time.advance(1_000);
  expect(leader.coordinator.waiting).toBe('shard 1 does not answer: it has no leader');
  expect(cluster.shares[2]).toBe(4096);
  cluster.down.clear();
  await cluster.coordinate(leader);
  expectEven(cluster, 4);
});

it('moves whose answers are lost count as progress', async () => {
  const cluster = await planned(1, 4);
  cluster.losesAnswers = true;
  const leader = cluster.newLeader();
  await cluster.coordinate(
    leader,
    () => leader.coordinator.waiting !== null || !cluster.state.isRunning,
  );
  expect(cluster.time.now()).toBeGreaterThan(2 * stalledMs);
  expectEven(cluster, 4);
});

describe('a slot that has become heavy', () => {
  const heavy = [{ first: 9000, last: 9000 }];

  it('stays in a shard that stays, even if a pause is allowed', async () => {
    const cluster = new ReshardingCluster(1);
    await cluster.request({ shards: 2, allow_pause: true });
    cluster.findings.heavy = heavy;
    await cluster.coordinate();
    expectEven(cluster, 2);
    expect(cluster.groups[0]?.slots.slots).toContainEqual(heavy[0]);
  });

  it('leaves a shard that goes away last, once a pause is allowed', async () => {
    const cluster = await planned(2, 1);
    cluster.findings.heavy = heavy;
    const leader = cluster.newLeader();
    await cluster.coordinate(leader, () => leader.coordinator.waiting !== null);
    expect(leader.coordinator.waiting).toMatch(/slots 9000 are heavy.*reshard 1 --allow-pause/);
    expect(cluster.shares).toEqual([16383, 1]);
    await cluster.request({ shards: 1, allow_pause: true });
    await cluster.coordinate(leader);
    expectEven(cluster, 1);
  });
});
