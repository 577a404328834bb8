import { fileURLToPath } from 'node:url';
import { editedFiles } from '@kiwi/simulation';
import type { Edit } from '@kiwi/simulation';
import type { ReplicaScenario } from '../replica/service/service.ts';
import type { Scenario } from '../scenarios/run-scenario.ts';

/** The same path works from `src` and from `dist`. */
export const workspace = fileURLToPath(new URL('../../../../../', import.meta.url));

/**
 * A mistake that is put into the shipped code on purpose. The simulation must find it. Its files
 * are TypeScript sources, relative to the workspace. Types are not checked.
 */
export interface Mutant extends Edit {
  readonly name: string;
  /** What goes wrong, in one sentence. */
  readonly mistake: string;
  /** Further edits that the mistake needs. */
  readonly also?: readonly Edit[];
  /** It passes on the real code and fails with this mistake. */
  readonly scenario: Scenario | ReplicaScenario;
}

export const editsOf = (mutant: Mutant): readonly Edit[] => [mutant, ...(mutant.also ?? [])];

/** @throws Error if an edit does not match exactly one place in the source */
export function mutatedSources(mutant: Mutant): ReadonlyMap<string, string> {
  return editedFiles(workspace, { name: mutant.name, edits: editsOf(mutant) });
}
