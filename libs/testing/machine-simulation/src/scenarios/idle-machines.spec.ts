import { describe, expect, it } from '@jest/globals';
import { runScenario } from './run-scenario.ts';

const seconds = 5;

/** How often per second the processes of three idle machines with default settings wake up. */
function wakeUpsPerSecond(shards: number): Promise<number[]> {
  return runScenario({ shards }, async ({ cluster, scheduler }) => {
    const wakeUps = () => cluster.processes.map(({ loop }) => loop.wakeUps);
    await scheduler.sleep(5_000);
    const before = wakeUps();
    const events: string[] = [];
    cluster.onLog(({ event }) => events.push(event));
    await scheduler.sleep(seconds * 1_000);
    expect(events).not.toContain('member_health_changed');
    return wakeUps().map((count, i) => (count - (before[i] ?? NaN)) / seconds);
  });
}

// Each wake-up costs about 0.03 % of a core. Periodic work belongs on the shared timer
// (`onSharedTimer`).
describe('an idle member', () => {
  it.each([
    { shards: 1, limit: 30 },
    { shards: 2, limit: 45 },
  ])('wakes up at most $limit times a second with $shards shards', async ({ shards, limit }) => {
    const counts = await wakeUpsPerSecond(shards);
    expect(Math.max(...counts)).toBeGreaterThanOrEqual(10);
    expect(Math.max(...counts)).toBeLessThanOrEqual(limit);
  });
});
