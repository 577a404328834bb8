import * as time from '../../scenarios/stories/time.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes of keys with a time to live. */
export const expiryMutants: readonly Mutant[] = [
  {
    name: 'expiry-seen-before-the-log',
    mistake: 'A read hides a key that the log has not expired, so another clock brings it back.',
    scenario: time.expiryBeforePowerLoss,
    file: 'libs/data/state-machine/src/executor.ts',
    find: 'return this.keyspace.clock.tickWanted;',
    replace: 'return false;',
  },
  {
    name: 'expiry-by-the-last-entry',
    mistake: 'A read takes the time of the last entry, and an idle leader appends none.',
    scenario: time.idleExpiry,
    file: 'libs/data/state-machine/src/executor.ts',
    find: 'clockMs === null || clockMs < clock.appliedMs ? clock.appliedMs : clockMs',
    replace: 'clock.appliedMs',
    also: [
      {
        file: 'libs/redis/coordinator/src/housekeeping.ts',
        find: '    this.#tickWhenDue();\n',
        replace: '',
      },
    ],
  },
];

/** Mistakes of the log's clock. */
export const clockMutants: readonly Mutant[] = [
  {
    name: 'log-clock-stays-ahead',
    mistake: 'Keys expire late after a leader with a clock that was ahead.',
    scenario: time.clockWasAhead,
    file: 'libs/redis/coordinator/src/clock/log-clock.ts',
    find: 'this.aheadMs <= clockLeadMaxMs',
    replace: 'true',
  },
  {
    name: 'time-is-shared-by-a-batch',
    mistake: 'All scripts of a batch see one TIME, so a rate limiter admits them all.',
    scenario: time.scriptsOfOneBatch,
    file: 'libs/data/state-machine/src/command-time.ts',
    find: 'this.microsecond++',
    replace: 'this.microsecond',
  },
  {
    name: 'time-repeats-after-a-restart',
    mistake: 'A checkpoint forgets which microseconds scripts have seen.',
    scenario: time.timeAfterRestart,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: 'microsecond: this.executor.time.microsecond,',
    replace: 'microsecond: 0,',
  },
];
