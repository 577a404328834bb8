import * as checkpoints from '../../scenarios/cases/checkpoints.ts';
import * as room from '../../scenarios/cases/capacity.ts';
import * as scripts from '../../scenarios/cases/scripts.ts';
import * as writes from '../../scenarios/cases/writes.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes in JSON documents, Bloom filters, idempotent producers and the room for data. */
export const dataMutants: readonly Mutant[] = [
  {
    name: 'data-checkpoint-misses-json-change',
    mistake: 'A change of a JSON document does not tell the next checkpoint about its key.',
    scenario: checkpoints.valuesInCheckpoint,
    file: 'libs/data/commands/src/json/json-command.ts',
    find: 'db.lookupForWrite(key)',
    replace: 'db.peek(key)',
  },
  {
    name: 'data-json-mset-skips-paths',
    mistake: "A client's JSON.MSET has the rules for a followed Redis, which skip some paths.",
    scenario: writes.dependentJsonPaths,
    file: 'libs/data/commands/src/json/json-mset.ts',
    find: 'context.isRepeating === true',
    replace: 'true',
  },
  {
    name: 'data-bloom-filter-loads-empty',
    mistake: 'A Bloom filter comes out of a checkpoint without its bits.',
    scenario: checkpoints.valuesInCheckpoint,
    file: 'libs/data/keyspace/src/types/bloom-codec.ts',
    find: 'filter.write(content[0], content[1])',
    replace: "filter.write(content[0], '\\0'.repeat(content[1].length))",
  },
  {
    name: 'data-suggestions-load-empty',
    mistake: 'A dictionary comes out of a checkpoint without its suggestions.',
    scenario: checkpoints.valuesInCheckpoint,
    file: 'libs/data/datatypes/src/suggestions/suggestion-dictionary.ts',
    find: 'yield* dictionary.#tree.restore(ordered);',
    replace: '',
  },
  {
    name: 'data-stream-forgets-messages',
    mistake: 'The retry of an idempotent XADD adds a second entry.',
    scenario: checkpoints.valuesInCheckpoint,
    file: 'libs/data/commands/src/stream/xadd.ts',
    find: 'if (!isReplicated(keyspace)) return known;',
    replace: 'if (!isReplicated(keyspace)) return null;',
  },
  {
    name: 'reserve-ignores-earlier-results',
    mistake: 'Each result may take all the memory that was free before its entry.',
    scenario: room.copiesForSmallMember,
    file: 'libs/data/state-machine/src/memory/logged-capacity.ts',
    find: 'this.#sharedBytes - this.#unnamedBytes - this.#namedBytes',
    replace: 'this.#sharedBytes',
  },
  {
    name: 'reserve-withheld-from-start',
    mistake: 'A node on a full disk does not use its reserve to start.',
    scenario: room.startOnFullDisk,
    file: 'libs/node/data-directory/src/space-reserve.ts',
    find: 'await this.hold(0);',
    replace: ';',
  },
];

/** Mistakes of scripts that pause. */
export const scriptMutants: readonly Mutant[] = [
  {
    name: 'script-outlives-snapshot',
    mistake: 'A node stays busy after a checkpoint has replaced a paused script.',
    scenario: scripts.scriptEndsInSnapshot,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: 'if (wasPaused) this.onPause.emit();',
    replace: '',
  },
  {
    name: 'script-ends-at-full-disk',
    mistake: 'The full disk of a follower ends a long script between two of its writes.',
    scenario: scripts.diskFillsDuringScript,
    file: 'libs/base/memory/src/memory-guard.ts',
    find: 'this.members.full.length > 0',
    replace: 'this.refusal !== null',
  },
];
