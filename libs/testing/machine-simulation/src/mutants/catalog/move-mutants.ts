import * as moves from '../../scenarios/stories/moves.ts';
import type { Mutant } from '../mutant.ts';

const movesFile = 'libs/data/state-machine/src/moves/slot-moves.ts';
const ownedFile = 'libs/data/state-machine/src/moves/owned-slots.ts';
const moverFile = 'libs/cluster/shard-node/src/moving/slot-mover.ts';

/** Mistakes by which a move loses keys, revives them, or gives a slot two owners. */
export const moveMutants: readonly Mutant[] = [
  {
    name: 'move-activates-before-release',
    mistake: 'The target serves the slots before the source has released them.',
    scenario: moves.crashWhileFrozen,
    file: moverFile,
    find: 'const target = await this.#copy(move);',
    replace: 'const target = await this.#copy(move); await this.#tellTarget(move);',
  },
  {
    name: 'move-completed-by-successor',
    mistake: 'A new leader releases slots whose copy is not complete.',
    scenario: moves.crashWhileFrozen,
    file: moverFile,
    find: 'cancelFrame.of({ number: slots.outgoing.number })',
    replace: 'releaseFrame.of({ number: slots.outgoing.number, after: 0 })',
  },
  {
    name: 'move-cancelled-by-successor',
    mistake: 'A new leader tells the target to discard released slots.',
    scenario: moves.crashAfterRelease,
    file: moverFile,
    find: 'this.#alone(() => this.#finish())',
    replace:
      "this.#alone(() => this.#tellTarget({ ...outgoing, phase: 'cancelled' }).then(() => this.#finish()))",
  },
  {
    name: 'move-forgotten-by-source',
    mistake: 'A checkpoint lacks the move that its shard has released.',
    scenario: moves.crashAfterRelease,
    file: ownedFile,
    find: 'stored?.outgoing ?? null',
    replace: 'null',
  },
  {
    name: 'move-forgotten-by-target',
    mistake: 'A checkpoint lacks the move that its shard has staged.',
    scenario: moves.crashAfterRelease,
    file: ownedFile,
    find: 'stored?.incoming ?? null',
    replace: 'null',
  },
  {
    name: 'move-shows-hidden-keys',
    mistake: 'A shard counts keys that it does not own.',
    scenario: moves.crashAfterRelease,
    file: ownedFile,
    find: 'isHidden ? (slot) => !isInRange(move, slot) : null',
    replace: 'null',
  },
  {
    name: 'move-leaves-keys-behind',
    mistake: 'The source keeps the keys that it has handed over.',
    scenario: moves.crashAfterRelease,
    file: movesFile,
    find: "move.phase === 'cancelled' || dropSlots(this.#host.keyspace, move)",
    replace: 'true',
  },
  {
    name: 'move-releases-after-time-out',
    mistake: 'The source takes a copy without an answer for complete.',
    scenario: moves.cancelledCopy,
    file: moverFile,
    find: 'await this.#copy(move)',
    replace: 'await this.#copy(move).catch(() => consent.ownership)',
  },
  {
    name: 'move-keeps-cancelled-pieces',
    mistake: 'The target keeps the keys of a cancelled copy.',
    scenario: moves.cancelledCopy,
    file: movesFile,
    find: 'if (!dropSlots(this.#host.keyspace, move)) return false;',
    replace: '',
  },
  {
    name: 'move-copied-by-two-leaders',
    mistake: 'A former leader mixes its pieces with those of its successor.',
    scenario: moves.twoLeadersPlanOneMove,
    file: moverFile,
    find: '!isOwn || ',
    replace: '',
  },
  {
    name: 'move-lets-keys-expire',
    mistake: 'A frozen key expires in both shards.',
    scenario: moves.expiryWhileFrozen,
    file: 'libs/data/keyspace/src/keyspace.ts',
    find: 'if (!includesResting && this.#isFirstResting(database)) break;',
    replace: '',
    also: [
      {
        file: 'libs/data/keyspace/src/keyspace.ts',
        find: 'return this.#isFirstResting(database);',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'move-sets-clock-back',
    mistake: 'A key that has expired at the source returns at the target.',
    scenario: moves.targetClockIsBehind,
    file: movesFile,
    find: 'clock.appliedMs = Math.max(clock.appliedMs, clockMs);',
    replace: '',
  },
  {
    name: 'move-lets-keys-be-evicted',
    mistake: 'A full source evicts frozen keys.',
    scenario: moves.evictionWhileFrozen,
    file: ownedFile,
    find: 'keyspace.resting = move;',
    replace: '',
  },
  {
    name: 'move-halves-memory',
    mistake: 'An empty shard takes half of the memory from a full one.',
    scenario: moves.memoryFollowsKeys,
    file: 'libs/cluster/shard-node/src/room/machine-memory.ts',
    find: 'return table.highestEpoch === 0 && map.shards.length === foundingCountOf(map);',
    replace: 'return true;',
  },
  {
    name: 'move-by-restart',
    mistake: 'The number of processes decides which slots a shard owns.',
    scenario: moves.memoryFollowsKeys,
    file: 'libs/cluster/shard-node/src/shard-node.ts',
    find: 'Math.min(foundingCountOf(map), isFirst',
    replace: 'Math.min(map.machines[0].processes ?? foundingCountOf(map), isFirst',
  },
  {
    name: 'move-overfills-target',
    mistake: 'A target without room consents to a move.',
    scenario: moves.targetFillsUp,
    file: 'libs/cluster/shard-node/src/moving/move-target.ts',
    find: 'if (refusal !== null) throw new Error(refusal);',
    replace: '',
  },
];
