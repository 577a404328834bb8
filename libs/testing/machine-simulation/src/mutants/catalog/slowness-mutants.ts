import * as slowness from '../../scenarios/cases/slowness.ts';
import type { Mutant } from '../mutant.ts';

const hangWatch = 'libs/node/process-limits/src/hang-watch.ts';
const diskPace = 'libs/raft/raft-core/src/core/disk-pace.ts';

/** Mistakes about processes that hang and disks that are slow. */
export const slownessMutants: readonly Mutant[] = [
  {
    name: 'stopped-process-stays',
    mistake: 'A supervisor takes a process that stands still for a busy one.',
    scenario: slowness.stoppedAndBusyProcess,
    file: hangWatch,
    find: 'this.#stillMs >= hangMs',
    replace: 'false',
  },
  {
    name: 'busy-process-is-killed',
    mistake: 'A supervisor kills a process in the middle of a slow command.',
    scenario: slowness.stoppedAndBusyProcess,
    file: hangWatch,
    find: 'this.#stillMs >= hangMs',
    replace: 'this.#silentMs >= hangMs',
  },
  {
    name: 'slow-leader-stays',
    mistake: 'A leader with a slow disk does not hand over.',
    scenario: slowness.slowLeaderHandsOver,
    file: 'libs/raft/raft-core/src/node/core-driver.ts',
    find: 'host.leadsSlowly();',
    replace: ';',
  },
  {
    name: 'slow-member-sends-no-receipts',
    mistake: 'The clients of a member with a slow disk wait for that disk.',
    scenario: slowness.slowFollowerServes,
    file: 'libs/raft/raft-core/src/core/log-receiver.ts',
    find: 'this.#sendReceipt(to, index);',
    replace: ';',
  },
  {
    name: 'slow-among-equals',
    mistake: 'A member blames its disk although those of the others are as slow.',
    scenario: slowness.slowestOfSlowDisks,
    file: diskPace,
    find: 'const lateFactor = 5;',
    replace: 'const lateFactor = 0;',
  },
];

/** Mistakes of the commands that cover all processes. */
export const totalsMutants: readonly Mutant[] = [
  {
    name: 'silent-process-ignored',
    mistake: 'CLIENT LIST and CLIENT KILL succeed although a process has not answered.',
    scenario: slowness.silentProcess,
    file: 'libs/redis/redis-server/src/processes/ask-processes.ts',
    find: 'gap, isPartial };',
    replace: 'gap: null, isPartial: false };',
  },
];
