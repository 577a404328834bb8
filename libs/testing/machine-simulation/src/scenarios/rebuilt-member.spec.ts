import { describe, expect, it } from '@jest/globals';
import { demanded, withClient } from '../clients/simulated-client.ts';
import { damagedMember } from '../faults/members/lost-data.ts';
import type { Stage } from '../stage/stage.ts';
import { runScenario } from './run-scenario.ts';

/** With two shards, each of them has one of these keys. */
const keys = ['a', 'b'];

/** Increments both keys through every machine, and returns their last values. */
async function countEverywhere(stage: Stage): Promise<unknown[]> {
  const counts: unknown[] = [];
  for (const { address } of stage.cluster.machines) {
    await withClient(stage, 'counter', { address }, async (client) => {
      for (const [i, key] of keys.entries()) counts[i] = demanded(await client.send(['INCR', key]));
    });
  }
  return counts.map(Number);
}

describe('a member that is rebuilt from its peers', () => {
  it.each([1, 2])(
    'takes writes although its last run had a later clock, with %i shards',
    async (shards) => {
      const events: string[] = [];
      const counts = await runScenario({ shards }, async (stage) => {
        stage.cluster.onLog(({ event }) => events.push(event));
        await countEverywhere(stage);
        for (const { clock } of stage.cluster.machines) clock.stepMs = -3_600_000;
        await damagedMember.inflict(stage);
        await stage.scheduler.sleep(10_000);
        return countEverywhere(stage);
      });
      expect(counts).toEqual([6, 6]);
      expect(events.filter((event) => event === 'incarnation_superseded')).toHaveLength(1);
    },
  );
});
