import * as cleanup from '../../scenarios/cases/cleanup.ts';
import * as time from '../../scenarios/cases/time.ts';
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
    file: 'libs/data/state-machine/src/command-time.ts',
    find: 'clockMs === null || clockMs < clock.appliedMs ? clock.appliedMs : clockMs',
    replace: 'clock.appliedMs',
    also: [
      {
        file: 'libs/redis/coordinator/src/housekeeping.ts',
        find: '    this.#host.expiry.refresh();\n',
        replace: '',
      },
    ],
  },
  {
    name: 'cleanup-has-a-fixed-quota',
    mistake: 'An entry adds more keys with a TTL than it may delete.',
    scenario: cleanup.writesPayForCleanup,
    file: 'libs/data/state-machine/src/expire-due.ts',
    find: 'base + ttlsSet',
    replace: 'base',
  },
  {
    name: 'cleanup-waits-for-the-timer',
    mistake: 'An idle leader works on a backlog of expired keys only ten times a second.',
    scenario: cleanup.backlogIsCleared,
    file: 'libs/redis/coordinator/src/duties/expiry-cleanup.ts',
    find: '|| !this.#isCleanupDue',
    replace: '|| true',
  },
  {
    name: 'cleanup-comes-after-refusal',
    mistake: 'A write gets -OOM while expired keys take the memory.',
    scenario: cleanup.fullOfExpiredKeys,
    file: 'libs/redis/redis-server/src/session/expiry-wait.ts',
    find: 'isVerdictOld || expiry.hasExpiredBy(arrivalMs)',
    replace: 'isVerdictOld',
  },
  {
    name: 'cleanup-is-not-heard-of',
    mistake: 'A write gets -OOM from a verdict that is older than the deletion of expired keys.',
    scenario: cleanup.verdictLagsBehindExpiry,
    file: 'libs/redis/redis-server/src/session/expiry-wait.ts',
    find: 'isVerdictOld || ',
    replace: '',
  },
  {
    name: 'cleanup-comes-after-eviction',
    mistake: 'The leader evicts live keys while expired ones take the memory.',
    scenario: cleanup.expiredBeforeLive,
    file: 'libs/base/memory/src/pressure-order.ts',
    find: 'isExceeded && this.#host.hasExpiryBacklog()',
    replace: 'false',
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
    name: 'clock-trusts-itself',
    mistake: 'Without a majority of equal clocks, a leader takes its own, and deletes keys.',
    scenario: time.clockAheadLeads,
    file: 'libs/redis/coordinator/src/clock/member-clocks.ts',
    find: 'return nearest;',
    replace: 'return null;',
  },
  {
    name: 'clock-earliest-wins',
    mistake: 'A clock that is behind counts, so new keys expire early once it is corrected.',
    scenario: time.clockBehindLeads,
    file: 'libs/redis/coordinator/src/clock/member-clocks.ts',
    find: 'Math.abs(offset - log) < Math.abs(nearest - log)',
    replace: 'offset < nearest',
  },
  {
    name: 'clock-waits-for-nobody',
    mistake: 'A new leader stamps a batch before it has heard the clocks of a quorum.',
    scenario: time.clocksComeLate,
    file: 'libs/redis/coordinator/src/clock/clocks.ts',
    find: '!this.members.isKnown || this.#log.isBeingSet()',
    replace: 'this.#log.isBeingSet()',
  },
  {
    name: 'time-is-shared-by-a-batch',
    mistake: 'More scripts see one millisecond than in Redis, so a generator repeats its ids.',
    scenario: time.scriptsOfOneBatch,
    file: 'libs/data/state-machine/src/command-time.ts',
    find: 'seenUs + timedScriptUs - this.#loggedUs',
    replace: '0',
  },
  {
    name: 'time-of-reads-is-local',
    mistake: 'Scripts that only read take TIME from their own node, so it repeats.',
    scenario: time.readsOnAllNodes,
    file: 'libs/data/state-machine/src/scripts/only-reads.ts',
    find: 'return timeCall.test(source);',
    replace: 'return false;',
  },
  {
    name: 'time-outruns-the-clock',
    mistake: "On a fast machine, scripts drive the log's clock ahead, and locks expire early.",
    scenario: time.scriptsOutrunTheClock,
    file: 'libs/redis/coordinator/src/clock/script-pace.ts',
    find: 'this.#leadMs <= leadMaxMs',
    replace: 'true',
  },
  {
    name: 'time-repeats-after-a-restart',
    mistake: 'A checkpoint forgets which microseconds scripts have seen.',
    scenario: time.timeAfterRestart,
    file: 'libs/data/state-machine/src/save-and-load.ts',
    find: 'microsecond: machine.executor.time.microsecond,',
    replace: 'microsecond: 0,',
  },
];
