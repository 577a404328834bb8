import { waitingMutants } from './catalog/waiting-mutants.ts';
import type { Mutant } from './mutant.ts';

/** All mutants that must be found. */
export const allMutants: readonly Mutant[] = [waitingMutants].flat();
