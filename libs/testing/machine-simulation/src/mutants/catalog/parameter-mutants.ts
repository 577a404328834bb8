import * as parameters from '../../scenarios/cases/parameters.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes that leave a node with other parameters than its cluster. */
export const parameterMutants: readonly Mutant[] = [
  {
    name: 'parameters-missing-in-checkpoint',
    mistake: 'A restarted node goes back to its configuration.',
    scenario: parameters.sharedParameter,
    file: 'libs/data/state-machine/src/save-and-load.ts',
    find: 'machine.parameters.replaceWith(state.parameters)',
    replace: 'undefined',
  },
  {
    name: 'parameters-read-stale',
    mistake: 'A node that lags shows an old value.',
    scenario: parameters.parameterAtLaggingMember,
    file: 'libs/redis/redis-server/src/session/lagging.ts',
    find: 'return node.members.length > 1 || ',
    replace: 'return ',
  },
  {
    name: 'edit-loses-to-config-set',
    mistake: 'An old CONFIG SET beats an edited configuration.',
    scenario: parameters.editedParameter,
    file: 'libs/redis/redis-server/src/configured-values.ts',
    find: 'value !== former?.get(name)',
    replace: 'false',
  },
  {
    name: 'edit-counts-at-each-node',
    mistake: 'Each node of a rolling restart undoes a newer CONFIG SET, with shards.',
    scenario: { ...parameters.editedParameter, shards: 2 },
    file: 'libs/redis/redis-server/src/configured-values.ts',
    find: 'last !== this.#known.get(key)',
    replace: 'false',
  },
];
