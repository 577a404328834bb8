import { expect, it } from '@jest/globals';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import { clientAt } from './cast.ts';
import { beginResharding, setProcesses } from './resharding-cast.ts';
import { runScenario } from './run-scenario.ts';

const settings = {
  'server-request-timeout-ms': 1_000,
  'cluster-election-timeout-min-ms': 3_000,
  'cluster-election-timeout-max-ms': 4_000,
};

it('a subscriber stays connected to a process whose new group has no leader yet', async () => {
  const isOpen = await runScenario({ settings }, async (stage) => {
    const { cluster, scheduler } = stage;
    await setProcesses(stage, 2);
    const [spare, ...others] = cluster.processes.filter(({ shard }) => shard === 1);
    const subscriber = await clientAt(stage, spare as SimulatedProcess);
    await subscriber.demand(['SUBSCRIBE', 'channel']);
    await beginResharding(stage, 2);
    for (const { loop } of others) loop.pause();
    await scheduler.sleep(3_000);
    expect([cluster.groups, cluster.leaderOf(1)]).toEqual([2, null]);
    return subscriber.connection !== null;
  });
  expect(isOpen).toBe(true);
});
