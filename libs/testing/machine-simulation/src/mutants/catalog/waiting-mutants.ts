import type { Mutant } from '../mutant.ts';

const waitingCommands = 'libs/redis/replica/src/waiting/waiting-commands.ts';

/** Mistakes of commands that wait. */
export const waitingMutants: readonly Mutant[] = [
  {
    name: 'repeated-wait-resolves-dollar-again',
    mistake: 'XREAD BLOCK with $ skips entries when its node submits the wait again.',
    edits: [
      {
        file: waitingCommands,
        find: 'stateMachine.waiters.find(run, id)?.args ?? args',
        replace: 'args',
      },
    ],
  },
];
