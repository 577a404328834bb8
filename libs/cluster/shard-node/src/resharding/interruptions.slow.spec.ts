import { describe, expect, it } from '@jest/globals';
import { expectEven, isIn, planned } from '../testing/plan-checks.ts';

describe.each([
  [2, 3],
  [3, 2],
])('from %i shards to %i', (from, to) => {
  /** Pauses a leader before each of its calls in turn. */
  async function* interrupted() {
    for (let calls = 0; ; calls++) {
      const cluster = await planned(from, to);
      const former = cluster.newLeader(calls);
      await cluster.coordinate(former, () => former.isPaused || !cluster.state.isRunning);
      if (!former.isPaused) return expect(calls).toBeGreaterThan(25);
      yield { cluster, former };
    }
  }

  it('another leader ends the change after any step, and the former one does no harm', async () => {
    for await (const { cluster, former } of interrupted()) {
      await cluster.coordinate();
      expectEven(cluster, to);
      // The former leader wakes up in the middle of the opposite change.
      await cluster.request({ shards: from });
      const leader = cluster.newLeader();
      await cluster.coordinate(leader, isIn(cluster, to < from ? 'founding' : 'ending'));
      await cluster.time.advance(45);
      former.wake();
      await cluster.coordinate(leader);
      expectEven(cluster, from);
    }
  });

  it('a stop after any step leaves a cluster that can go anywhere', async () => {
    for await (const { cluster, former } of interrupted()) {
      const leader = cluster.newLeader();
      await cluster.result(leader.admin.stop('operator'));
      await cluster.coordinate(leader);
      const { shares } = cluster;
      former.wake();
      await cluster.time.advance(1_000);
      expect(cluster.shares.filter(Boolean)).toEqual(shares.filter(Boolean));
      await cluster.request({ shards: 4 });
      await cluster.coordinate();
      expectEven(cluster, 4);
    }
  });
});
