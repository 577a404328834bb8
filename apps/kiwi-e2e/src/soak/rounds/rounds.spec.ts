import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Stage } from '../stage/stage.ts';
import { Rounds } from './rounds.ts';

it('a run fails if a requested fault has not happened, or a workload has done no work', () => {
  const plan = { faults: ['pause'], during: 'reshard' };
  const stage = { plan, counts: {}, nemesis: {}, dice: new SeededRandom(1) } as Stage;
  const step = () => Promise.resolve();
  const doing = (operations: number) => ({
    create: () => [{ operations, start: step, finish: step }],
  });
  const rounds = new Rounds(stage, Object.entries({ feeds: doing(1), search: doing(0) }));
  expect(() => rounds.tally()).toThrow(
    /^no pause has happened during the reshard\nthe workload search has done no work$/,
  );
});
