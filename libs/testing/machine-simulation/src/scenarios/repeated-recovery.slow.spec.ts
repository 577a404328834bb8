import { expect, it } from '@jest/globals';
import { damagedMember } from '../faults/members/lost-data.ts';
import { eventually } from '../stage/waiting.ts';
import { runScenario } from './run-scenario.ts';

it.each([1, 2])(
  'a member that recovers again deletes its earlier damaged data, with %i shards',
  async (shards) => {
    const counts = await runScenario({ shards }, async (stage) => {
      const recovered: string[] = [];
      let deleted = 0;
      stage.cluster.onLog(({ event, process }) => {
        if (event === 'recovery_started') recovered.push(process.name);
        if (event === 'damaged_data_deleted') deleted++;
      });
      const repeats = () => recovered.length - new Set(recovered).size;
      while (repeats() === 0) await damagedMember.inflict(stage);
      await eventually(stage, () => (deleted > 0 ? null : 'no folder was deleted'));
      return { repeats: repeats(), deleted };
    });
    expect(counts).toEqual({ repeats: 1, deleted: 1 });
  },
);
