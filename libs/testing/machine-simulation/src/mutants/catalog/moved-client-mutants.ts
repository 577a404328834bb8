import * as clients from '../../scenarios/cases/moved-clients.ts';
import type { Mutant } from '../mutant.ts';

const movesFile = 'libs/data/state-machine/src/moves/slot-moves.ts';
const copyFile = 'libs/cluster/shard-node/src/moving/script-copy.ts';

/** Mistakes by which a move loses something that a client has left in the source. */
export const movedClientMutants: readonly Mutant[] = [
  {
    name: 'moved-wait-stays',
    mistake: 'A command goes on waiting in the shard that its key has left.',
    scenario: clients.waitsFollowTheirKeys,
    file: movesFile,
    find: 'this.#host.waits.endWaitsOf(this.#keysOf(range));',
    replace: '',
  },
  {
    name: 'moved-reader-loses-position',
    mistake: 'A reader that waits at `$` skips what was added before its wait begins again.',
    scenario: clients.waitsFollowTheirKeys,
    file: 'libs/redis/redis-shards/src/forwarding/forwarded-call.ts',
    find: 'this.request = request;\n    this.hasWaited',
    replace: 'this.hasWaited',
  },
  {
    name: 'moved-key-stays-cached',
    mistake: 'A client is not told that its shard no longer tracks a key.',
    scenario: clients.waitsFollowTheirKeys,
    file: movesFile,
    find: 'slots.onReleased.emit(rangeOf(move));',
    replace: '',
  },
  {
    name: 'moved-watch-survives',
    mistake: 'A watch misses the changes while its key is in another shard.',
    scenario: clients.watchedKeyReturns,
    file: movesFile,
    find: 'this.#host.watches.breakThoseOf(this.#keysOf(move));',
    replace: '',
  },
  {
    name: 'moved-key-is-watched',
    mistake: 'A shard begins to watch a key that has left it.',
    scenario: clients.watchedKeyReturns,
    file: 'libs/data/state-machine/src/frames/transaction-frames.ts',
    find: 'keys.some(isElsewhere)',
    replace: 'false',
  },
  {
    name: 'moved-job-returns-to-source',
    mistake: 'A job is put back in the shard that its queue has left.',
    scenario: clients.jobReturnsToMovedQueue,
    file: 'libs/data/state-machine/src/moves/requeues.ts',
    find: 'slots.isOpenIn(db, slotOfCall(command, args), true)',
    replace: 'true',
  },
  {
    name: 'moved-job-is-forgotten',
    mistake: 'The source forgets a job that it has not passed on.',
    scenario: clients.jobReturnsToMovedQueue,
    file: 'libs/cluster/shard-node/src/moving/forward-requeues.ts',
    find: 'await peers.callLeader(to, receiveRequeue, requeue)',
    replace: 'slots',
  },
  {
    name: 'moved-script-is-missing',
    mistake: 'The target lacks the scripts of the source.',
    scenario: clients.scriptsFollowTheirKeys,
    file: copyFile,
    find: 'while (left.length > 0)',
    replace: 'while (false)',
  },
  {
    name: 'moved-library-is-missing',
    mistake: 'A new shard lacks the functions.',
    scenario: clients.scriptsFollowTheirKeys,
    file: copyFile,
    find: "await this.#send('library', libraries)",
    replace: 'void 0',
  },
  {
    name: 'moved-job-returns-twice',
    mistake: 'A job is put back again when the source repeats its call.',
    scenario: clients.jobReturnsToMovedQueue,
    file: 'libs/data/state-machine/src/moves/requeues.ts',
    find: 'number <= (slots.returned.get(from) ?? 0)',
    replace: 'false',
  },
];
