import { removedWatchers } from '../../scenarios/cases/removals.ts';
import type { Mutant } from '../mutant.ts';

const frames = 'libs/data/state-machine/src/frames/cluster-frames.ts';

/** Mistakes in freeing the state of removed members. */
export const removalMutants: readonly Mutant[] = [
  {
    name: 'removed-member-keeps-watches',
    mistake: 'The watches of a removed member stay for ever.',
    scenario: removedWatchers,
    file: frames,
    find: 'state.incarnationBegan({ ...run, incarnation: run.incarnation + 1 });',
    replace: '',
  },
  {
    name: 'removed-member-keeps-origin',
    mistake: 'The state keeps the last batch of every node that was ever a member.',
    scenario: removedWatchers,
    file: frames,
    find: 'state.origins.forget(run.node);',
    replace: '',
  },
];
