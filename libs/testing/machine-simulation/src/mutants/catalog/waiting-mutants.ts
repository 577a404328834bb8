import * as checkpoints from '../../scenarios/stories/checkpoints.ts';
import * as waiting from '../../scenarios/stories/waiting.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes of commands that wait. */
export const waitingMutants: readonly Mutant[] = [
  {
    name: 'wait-resolves-dollar-again',
    mistake: 'XREAD BLOCK with $ skips entries when its node submits the wait again.',
    scenario: waiting.readerIsGivenUp,
    file: 'libs/redis/coordinator/src/waiting/waiting-commands.ts',
    find: 'outcome.waiter.args',
    replace: 'args',
  },
  {
    name: 'wait-outlives-a-late-unblock',
    mistake: 'A CLIENT UNBLOCK that has timed out ends the wait only on the other members.',
    scenario: waiting.lateUnblock,
    file: 'libs/redis/coordinator/src/waiting/waiting-commands.ts',
    find: 'const hasEnded = this.#ended(id, ending);',
    replace: 'const hasEnded = reply !== null && this.#ended(id, ending);',
  },
  {
    name: 'wait-given-up-is-forgotten',
    mistake: 'A node does not submit the waits again that the leader has given up.',
    scenario: waiting.readerIsGivenUp,
    file: 'libs/redis/coordinator/src/waiting/blocked-operations.ts',
    find: 'else this.#host.submitAgain(blocked);',
    replace: '',
  },
  {
    name: 'wait-ends-without-the-log',
    mistake: 'A client hears of its time-out before the log has ended the wait.',
    scenario: waiting.jobBeforeTimeOut,
    file: 'libs/redis/coordinator/src/waiting/blocked-operations.ts',
    find: 'this.#host.timeOut(blocked.id);',
    replace:
      'blocked.client.reply.nullArray(); this.answered(blocked.id); this.#host.endWait(blocked.id, () => undefined);',
  },
  {
    name: 'wait-keeps-unclaimed-element',
    mistake: 'An element that a pop takes after its client was answered is not put back.',
    scenario: waiting.workerLeaves,
    file: 'libs/redis/coordinator/src/waiting/hand-overs.ts',
    find: 'if (client.closed === true) this.#putBack(taken);',
    replace: 'if (client.closed === true) return;',
  },
  {
    name: 'wait-overtaken-after-a-restart',
    mistake: 'The first pop of a restarted node takes a freed reservation, but only on that node.',
    scenario: waiting.workerReturns,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: '        this.waits.serveReady();',
    replace: '',
  },
  {
    name: 'wait-of-the-dead-takes',
    mistake: 'A wait takes an element although its node has not shown that it is alive.',
    scenario: waiting.deadWorker,
    file: 'libs/data/state-machine/src/sessions/waiter-service.ts',
    find: "return this.presence.has(home) || !this.#host.features.has('reservations');",
    replace: 'return true;',
  },
  {
    name: 'wait-loses-element-in-snapshot',
    mistake: 'A node does not put back what its pops took in the entries that a snapshot skips.',
    scenario: waiting.popInSnapshot,
    file: 'libs/redis/coordinator/src/coordinator.ts',
    find: 'this.handOvers.stateReplaced();',
    replace: '',
  },
  {
    name: 'wait-from-snapshot-keeps-element',
    mistake: 'A node does not put back what a wait takes that it knows only from a snapshot.',
    scenario: waiting.waitBeginsInSnapshot,
    file: 'libs/redis/coordinator/src/waiting/blocked-operations.ts',
    find: 'else if (taken !== null) this.#host.answered(newHeir(), taken);',
    replace: '',
  },
  {
    name: 'wait-missing-in-checkpoint',
    mistake: 'A checkpoint leaves out the waiting commands.',
    scenario: checkpoints.clientsInCheckpoint,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: 'waiters: this.waiters.list(),',
    replace: 'waiters: [],',
  },
  {
    name: 'wait-outlives-snapshot',
    mistake: 'A client goes on waiting although a snapshot says that it was served.',
    scenario: waiting.waitEndsInSnapshot,
    file: 'libs/redis/coordinator/src/waiting/waiting-commands.ts',
    find: 'this.blocked.keepOnly((id) => waiters.find(run, id) !== undefined, line);',
    replace: '',
  },
];
