import * as turnedBack from '../../scenarios/stories/turned-back.ts';
import type { Mutant } from '../mutant.ts';

const gateFile = 'libs/data/state-machine/src/moves/slot-gate.ts';
const batchFile = 'libs/data/state-machine/src/batches/batch-run.ts';
const onceFile = 'libs/data/state-machine/src/shards/once-command.ts';

/** Mistakes by which a command runs in the wrong shard, twice, or out of order. */
export const gateMutants: readonly Mutant[] = [
  {
    name: 'gate-skipped-by-write',
    mistake: 'A write runs in the shard that its slot has left.',
    scenario: turnedBack.commandsAtFormerOwner,
    file: batchFile,
    find: '!gate.admits([frame], false)',
    replace: 'false',
  },
  {
    name: 'gate-skipped-by-transaction',
    mistake: 'A transaction runs in the shard that its slot has left.',
    scenario: turnedBack.commandsAtFormerOwner,
    file: batchFile,
    find: 'gate.admits(source.peek(count), true)',
    replace: 'true',
  },
  {
    name: 'gate-skipped-by-read',
    mistake: 'The source serves a read after RELEASE.',
    scenario: turnedBack.commandsAtFormerOwner,
    file: 'libs/redis/coordinator/src/operations/operation-runner.ts',
    find: 'this.#gate.admitsReads(calls, epoch)',
    replace: 'true',
  },
  {
    name: 'gate-skipped-by-listing',
    mistake: 'A count of all keys misses the slots that have left the shard that it asks.',
    scenario: turnedBack.commandsAtFormerOwner,
    file: 'libs/data/state-machine/src/moves/narrowed-read.ts',
    find: 'intersectionOf(wanted, owned.slots)',
    replace: 'wanted',
  },
  {
    name: 'gate-open-while-frozen',
    mistake: 'A write changes a key whose copy is on its way.',
    scenario: turnedBack.writesWhileFrozen,
    file: gateFile,
    find: '(slots.hasChanged(slot, epoch) || !slots.isOpen(slot, isLogged))',
    replace: '!slots.isOpen(slot, false)',
  },
  {
    name: 'gate-skipped-by-script',
    mistake: 'A script changes a frozen key that it has not declared.',
    scenario: turnedBack.writesWhileFrozen,
    file: 'libs/data/state-machine/src/shards/call-slot.ts',
    find: 'slots.isOpen(slot, isWrite)',
    replace: 'slots.isOpen(slot, false)',
  },
  {
    name: 'gate-forgets-thawed-slot',
    mistake: 'After CANCEL, a write passes an earlier one that was turned back.',
    scenario: turnedBack.pipelineAroundCancel,
    file: gateFile,
    find: 'slots.hasChanged(slot, epoch) || ',
    replace: '',
  },
  {
    name: 'gate-bypassed-by-new-table',
    mistake: 'A connection takes a new table while a write is on its way back.',
    scenario: turnedBack.pipelineAroundNews,
    file: 'libs/redis/redis-shards/src/forwarding/session-channels.ts',
    find: 'if (!this.isIdle) return this.table;',
    replace: '',
    also: [
      {
        file: 'libs/redis/redis-shards/src/routing/session-router.ts',
        find: ' && this.unanswered === 0) channels.takeTable();',
        replace: ') channels.takeTable();',
      },
    ],
  },
  {
    name: 'gate-before-receipt',
    mistake: 'A retry is turned back although it has run, so the new owner runs it again.',
    scenario: turnedBack.doubtsAcrossMove,
    file: onceFile,
    find: 'if (!receipts.isNew(',
    replace: 'if (gate.isOpenAt(gate.routedAt) && !receipts.isNew(',
  },
  {
    name: 'gate-skipped-by-ticket',
    mistake: 'A write with a ticket runs in the shard that its slot has left.',
    scenario: turnedBack.doubtsAcrossMove,
    file: onceFile,
    find: 'gate.admits(steps, transaction !== null)',
    replace: 'true',
  },
  {
    name: 'gate-retired-with-receipts',
    mistake: 'An emptied shard is retired while retries still need its receipts.',
    scenario: turnedBack.doubtsAcrossMove,
    file: 'libs/cluster/shard-node/src/resharding/conductor.ts',
    find: '< receiptsKeptMs',
    replace: '< 0',
  },
  {
    name: 'gate-open-for-flush',
    mistake: 'A flush neither waits for a move nor cancels it.',
    scenario: turnedBack.flushWhileFrozen,
    file: 'libs/redis/redis-shards/src/spanning/all-keys.ts',
    find: 'mayMove ? await holdMoves(call, known) : known',
    replace: 'known',
    also: [{ file: gateFile, find: ' || (isLogged && slots.isMoving)', replace: '' }],
  },
  {
    name: 'gate-hides-new-owner',
    mistake: 'A cluster client does not learn where the slot of its held write has gone.',
    scenario: turnedBack.clusterClientMeetsMove,
    file: 'libs/redis/redis-shards/src/routing/retries.ts',
    find: 'placement.redirectionOf(place)',
    replace: 'null',
  },
  {
    name: 'gate-open-for-flush-at-source',
    mistake: 'A flush of one shard deletes frozen keys, whose copy brings them back.',
    scenario: turnedBack.flushAtSource,
    file: gateFile,
    find: 'isLogged && slots.isMoving',
    replace: 'isLogged && slots.incoming !== null',
  },
  {
    name: 'gate-open-for-flush-at-target',
    mistake: 'A flush of one shard deletes the keys that it has staged.',
    scenario: turnedBack.flushAtTarget,
    file: gateFile,
    find: 'isLogged && slots.isMoving',
    replace: 'isLogged && slots.outgoing !== null',
  },
];
