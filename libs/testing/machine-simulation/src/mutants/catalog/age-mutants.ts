import * as age from '../../scenarios/cases/age.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes that only an old cluster meets. */
export const ageMutants: readonly Mutant[] = [
  {
    name: 'age-segment-position-in-one-double',
    mistake: 'A position is segment * 2^32 + offset, which rounds from segment 2^21 on.',
    scenario: age.restartAfterYearsOfLog,
    file: 'libs/raft/log-storage/src/segments/entry-positions.ts',
    find: 'this.#offsets.push(offset);',
    replace: 'this.#offsets.push((segment * 2 ** 32 + offset) % 2 ** 32);',
  },
];
