import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { createStage } from './run/create-stage.ts';
import { drawPlan } from './run/plan.ts';
import { untilServing } from './run/waiting.ts';

const seconds = 5;

/** How often per second the processes of three idle machines with default settings wake up. */
async function wakeUpsPerSecond(shards: number): Promise<number[]> {
  const random = new SeededRandom(1);
  const settings = {
    'cluster-enabled': true,
    'cluster-data-dir': '/data',
    'cluster-shards': shards,
    'cluster-secret': 'secret-of-the-members',
    'server-protected-mode': 'no',
    'server-grpc-reflection': false,
  };
  const layout = { machines: 3, shards, replicas: 3, isStandalone: false, hasForwarder: false };
  const stage = createStage(
    { ...drawPlan(random), ...layout, password: '', settings, disk: null },
    random,
  );
  const { cluster, scheduler } = stage;
  const wakeUps = () => cluster.processes.map(({ loop }) => loop.wakeUps);
  try {
    return await scheduler.run(async () => {
      for (const machine of cluster.machines) machine.start();
      await untilServing(stage);
      await scheduler.sleep(5_000);
      const before = wakeUps();
      const events: string[] = [];
      cluster.onLog(({ event }) => events.push(event));
      await scheduler.sleep(seconds * 1_000);
      expect(events).not.toContain('member_health_changed');
      return wakeUps().map((count, i) => (count - (before[i] ?? NaN)) / seconds);
    });
  } finally {
    for (const { loop } of cluster.processes) loop.end();
  }
}

// Each wake-up costs about 0.03 % of a core. Periodic work belongs on the beat (`onBeat`).
describe('an idle member', () => {
  it.each([
    { shards: 1, limit: 30 },
    { shards: 2, limit: 45 },
  ])(
    'wakes up at most $limit times a second with $shards shards',
    async ({ shards, limit }) => {
      const counts = await wakeUpsPerSecond(shards);
      expect(Math.max(...counts)).toBeGreaterThanOrEqual(10);
      expect(Math.max(...counts)).toBeLessThanOrEqual(limit);
    },
    120_000,
  );
});
