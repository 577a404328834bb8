import { describe, expect, it } from '@jest/globals';
import type { RaftNodeOptions } from './raft-node-options.ts';
import { TestCluster } from './testing/test-cluster.ts';

/** Three nodes that have been idle for a while. Their time-outs are 1000, 1020 and 1040 ms. */
async function idleCluster(options: Partial<RaftNodeOptions> = {}) {
  const counts = { timers: 0, heartbeats: 0 };
  // The records of directories would be renewed after the election, which ends an idle time.
  const quiet = { idleHeartbeatIntervalMs: 200, ownDirectory: null };
  const cluster = new TestCluster(3, { ...quiet, ...options });
  const { clock } = cluster;
  const heardAt = new Map<string, number>();
  for (const [i, { id }] of cluster.members.entries()) {
    await cluster.startNode(id, {
      random: { next: () => i / 3 },
      electionTimeoutMaxMs: 1_000 + 20 * i,
      electionTimeoutMinMs: 1_000 + 20 * i,
      clock: {
        now: () => clock.now(),
        schedule: (delayMs, callback) =>
          clock.schedule(delayMs, () => {
            counts.timers++;
            callback();
          }),
      },
      trace: (event) => {
        if (event.type !== 'message' || event.message.type !== 'heartbeat') return;
        counts.heartbeats++;
        heardAt.set(id, clock.now());
      },
    });
  }
  const { node: leader } = await cluster.leader();
  await clock.advance(1_033);
  /** What happens on all nodes together in the next second. */
  const count = async () => {
    Object.assign(counts, { timers: 0, heartbeats: 0 });
    await clock.advance(1_000);
    return { ...counts };
  };
  return { cluster, clock, leader, heardAt, count };
}

describe('an idle node', () => {
  it('has one timer per heartbeat interval, and sends heartbeats at the idle interval', async () => {
    const { count } = await idleCluster();
    expect(await count()).toEqual({ timers: 3 * 10, heartbeats: 2 * 5 });
  });

  it('has one timer in ten intervals while it has no peers, and answers at once', async () => {
    const cluster = new TestCluster(1);
    const { clock } = cluster;
    let ticks = 0;
    await cluster.startNode('a', { trace: ({ type }) => void (ticks += Number(type === 'tick')) });
    const { node } = await cluster.leader();
    await clock.advance(3_033);
    ticks = 0;
    await clock.advance(5_000);
    expect(ticks).toBe(5);
    const askedMs = clock.now();
    await cluster.wait(node.readIndex());
    expect(clock.now()).toBe(askedMs);
    ticks = 0;
    await clock.advance(1_000);
    expect(ticks).toBeGreaterThanOrEqual(10);
  });

  it('keeps the ordinary interval unless it has an idle one', async () => {
    const { count } = await idleCluster({ idleHeartbeatIntervalMs: 100 });
    expect(await count()).toEqual({ timers: 3 * 10, heartbeats: 2 * 10 });
  });

  it('does not rest if the idle interval is too close to the election time-out', async () => {
    const { count } = await idleCluster({ idleHeartbeatIntervalMs: 900 });
    expect(await count()).toEqual({ timers: 3 * 100, heartbeats: 2 * 10 });
  });

  it('promotes a learner that catches up long after its addition', async () => {
    const { cluster, clock, leader } = await idleCluster();
    cluster.network.isolate('c');
    await cluster.wait(leader.changeMembership({ rebuild: ['c'] }));
    await clock.advance(5_000);
    cluster.network.heal();
    await clock.advance(5_000);
    expect(leader.membership.members.map(({ role }) => role)).toEqual(['voter', 'voter', 'voter']);
  });

  it('has its lease just before the next heartbeat, and loses it in time', async () => {
    const leaseReads = { maxClockDrift: 0.05 };
    const { cluster, clock, leader, heardAt } = await idleCluster({ leaseReads });
    const lastMs = Math.max(...heardAt.values());
    await clock.advance(lastMs + 199 - clock.now());
    cluster.network.isolate(leader.status.id);
    await cluster.wait(leader.readIndex());
    expect(clock.now()).toBe(lastMs + 199);
    await clock.advance(700);
    await expect(cluster.wait(leader.readIndex())).rejects.toThrow();
  });

  it('campaigns and resigns as soon after the last message as a busy one does', async () => {
    const { cluster, clock, leader, heardAt } = await idleCluster();
    expect(leader.status.id).toBe('a');
    const lastMs = heardAt.get('b') ?? NaN;
    cluster.network.isolate('a');
    await clock.until(() => leader.role !== 'leader');
    expect(clock.now() - lastMs).toBeGreaterThanOrEqual(1_000);
    expect(clock.now() - lastMs).toBeLessThanOrEqual(1_010);
    await cluster.leader(['a']);
    expect(clock.now() - lastMs).toBeGreaterThanOrEqual(1_040);
    expect(clock.now() - lastMs).toBeLessThanOrEqual(1_055);
  });

  it('reports the silence of a peer to within a short tick, and idles again without it', async () => {
    const { cluster, clock, leader, heardAt, count } = await idleCluster();
    cluster.network.isolate('c');
    await clock.advance(777);
    const reportedMs = leader.status.peers.find(({ id }) => id === 'c')?.lastContactMs ?? NaN;
    expect(Math.abs(clock.now() - (heardAt.get('c') ?? NaN) - reportedMs)).toBeLessThanOrEqual(10);
    await cluster.stopNode('c');
    await clock.advance(2_000);
    expect((await count()).timers).toBe(2 * 10);
  });

  it('replaces a leader that closes its connection at once', async () => {
    const { cluster, clock } = await idleCluster();
    const closedMs = clock.now();
    await cluster.stopNode('a');
    await cluster.leader();
    expect(clock.now() - closedMs).toBeLessThanOrEqual(30);
  });

  it('idles again after a write', async () => {
    const { cluster, clock, leader, count } = await idleCluster();
    await cluster.wait(leader.propose(Uint8Array.of(1)));
    await clock.advance(233);
    expect(await count()).toEqual({ timers: 3 * 10, heartbeats: 2 * 5 });
  });
});
