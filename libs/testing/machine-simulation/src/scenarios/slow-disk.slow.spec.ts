import { describe, expect, it } from '@jest/globals';
import { withClient } from '../clients/simulated-client.ts';
import { slowCluster, slowLeader } from '../faults/storage/slow-syncs.ts';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';
import { runScenario } from './run-scenario.ts';

/** Writes to all shards four times a second. */
function write(stage: Stage, { address }: Machine, durationMs: number): Promise<void> {
  const { scheduler } = stage;
  return withClient(stage, 'writer', { address }, async (client) => {
    for (const end = scheduler.now + durationMs; scheduler.now < end; await scheduler.sleep(250)) {
      await client.send(['DEL', 'a', 'b', 'c', 'd']);
    }
  });
}

function eventsOf({ cluster }: Stage): string[] {
  const events: string[] = [];
  cluster.onLog(({ event }) => events.push(event));
  return events;
}

describe('a member with a slow disk', () => {
  it('hands over, and serves its own clients quickly', async () => {
    await runScenario({}, async (stage) => {
      const before = stage.cluster.leaderOf(0);
      await stage.scheduler.sleep(1_000);
      await slowLeader.inflict(stage);
      expect(stage.cluster.leaderOf(0)).not.toBe(before);
      const metrics = await before?.server?.components.adminView.metrics();
      expect(metrics?.text).toMatch(/^kiwi_disk_slow 1$/m);
    });
  });

  it('leads no shard until its disk has recovered, which it notices without writes', async () => {
    await runScenario({ shards: 3 }, async (stage) => {
      const { cluster, scheduler } = stage;
      const slow = cluster.machines[0] as Machine;
      const led = () => [0, 1, 2].filter((shard) => cluster.leaderOf(shard)?.machine === slow);
      await scheduler.sleep(6_000);
      expect(led()).toHaveLength(1);
      // This member lags too little for the balancing to notice by itself.
      const mend = slow.disk.delaySyncs(500);
      await write(stage, slow, 10_000);
      const events = eventsOf(stage);
      await write(stage, slow, 8_000);
      expect([led(), events.filter((event) => /election|hand_over/.test(event))]).toEqual([[], []]);
      mend();
      await scheduler.sleep(38_000);
      expect(led()).toHaveLength(1);
    });
  });

  it('is not blamed, and keeps leading, while all disks are slow', async () => {
    await runScenario({}, async (stage) => {
      await stage.scheduler.sleep(1_000);
      const events = eventsOf(stage);
      const writers = stage.cluster.machines.map((machine) => write(stage, machine, 15_000));
      await Promise.all([slowCluster.inflict(stage), ...writers]);
      expect(events.filter((event) => /election|disk_slow/.test(event))).toEqual([]);
    });
  });
});
