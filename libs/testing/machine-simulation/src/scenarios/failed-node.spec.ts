import { describe, expect, it } from '@jest/globals';
import { withClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import { runScenario } from './run-scenario.ts';

describe('a node that cannot apply an entry', () => {
  it('stops within a second, although its client waits for a reply', async () => {
    const times = new Map<string, number>();
    await runScenario({}, async (stage) => {
      const { cluster, scheduler } = stage;
      const victim = cluster.machines[0] as Machine;
      cluster.onLog(({ event }) => times.set(event, times.get(event) ?? scheduler.now));
      victim.tolerateExits(() => true);
      await withClient(stage, 'writer', { address: victim.address }, async (client) => {
        await client.demand(['SET', 'key', '1']);
        Object.assign(
          victim.processes[0]?.server?.components.coordinator.stateMachine.origins ?? {},
          {
            admit: () => {
              throw new Error('The disk cannot be read.');
            },
          },
        );
        await client.send(['INCR', 'key']);
      });
      await scheduler.sleep(15_000);
    });
    const stoppingMs = Number(times.get('node_stopped')) - Number(times.get('node_failed'));
    expect(stoppingMs).toBeLessThan(1_000);
  });
});
