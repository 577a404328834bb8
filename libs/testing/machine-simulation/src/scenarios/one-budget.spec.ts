import { describe, expect, it } from '@jest/globals';
import { withClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import { runScenario } from './run-scenario.ts';

const reserve = ['BF.RESERVE', 'filter', '0.001', '40000000'];
const inScript = ['EVAL', 'return redis.call(unpack(ARGV))', '0', ...reserve];

describe('a cluster in which only a follower has a budget', () => {
  it('refuses a value that is too large for it, through every member', async () => {
    await runScenario({}, async (stage) => {
      const { cluster, scheduler } = stage;
      const send = ({ address }: Machine, command: string[]) =>
        withClient(stage, 'client', { address }, async (client) =>
          JSON.stringify(await client.send(command, { expected: /^OOM/ })),
        );
      const leader = cluster.leaderOf(0)?.machine as Machine;
      const follower = cluster.machines.find((machine) => machine !== leader) as Machine;
      await send(follower, ['CONFIG', 'SET', 'kiwi-storage-memory-bytes', '8mb']);
      await scheduler.sleep(1_000);
      expect(await send(leader, ['INFO', 'memory'])).not.toContain('on_disk');
      for (const machine of cluster.machines) {
        for (const command of [reserve, inScript]) {
          expect(await send(machine, command)).toContain("OOM the value of 'filter'");
        }
      }
    });
  });
});
