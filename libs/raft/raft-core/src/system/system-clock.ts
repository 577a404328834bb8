import type { Clock } from '../ports/clock.ts';

/** A timer that fires later than this first waits for pending I/O. */
const lateMs = 20;

/**
 * The monotonic clock and timers of the process. A delay of 0 runs directly after pending I/O
 * instead of a millisecond later.
 *
 * A late timer means that this process did not run for a while, because it was paused or the
 * machine is busy. Messages that arrived in the meantime wait in its sockets. They are read before
 * the callback runs. Otherwise a node would mistake its own pause for silence of its peers.
 */
export const systemClock: Clock = processClock(() => undefined);

/** Like `systemClock`, but its timers do not keep the process alive. */
export const unrefClock: Clock = processClock((timer) => timer.unref());

/** @param prepare called with each new timer */
function processClock(prepare: (timer: NodeJS.Timeout | NodeJS.Immediate) => void): Clock {
  return {
    now: () => performance.now(),
    schedule(delayMs, callback) {
      let immediate: NodeJS.Immediate | undefined;
      const runAfterIo = (): void => {
        immediate = setImmediate(callback);
        prepare(immediate);
      };
      if (delayMs <= 0) {
        runAfterIo();
        return () => clearImmediate(immediate);
      }
      const dueMs = performance.now() + delayMs;
      const timer = setTimeout(() => {
        if (performance.now() - dueMs < lateMs) callback();
        else runAfterIo();
      }, delayMs);
      prepare(timer);
      return () => {
        clearTimeout(timer);
        clearImmediate(immediate);
      };
    },
  };
}
