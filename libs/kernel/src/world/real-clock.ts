import type { Cancel, Clock } from './clock.ts';

/** A timer that fires later than this first waits for pending I/O. */
const lateMs = 20;

/**
 * The clocks and timers of this process.
 *
 * A late timer means that the process did not run for a while. The messages that arrived meanwhile
 * are read before the callback runs, so that a node does not mistake its own pause for the silence
 * of others.
 */
export const realClock: Clock = {
  now: () => performance.now(),
  wallClock: () => Date.now(),
  schedule: (delayMs, callback) => (delayMs <= 0 ? afterIo(callback) : after(delayMs, callback)),
  atEndOfTurn: (task) => void setImmediate(task),
};

function afterIo(callback: () => void): Cancel {
  const immediate = setImmediate(callback);
  return () => clearImmediate(immediate);
}

function after(delayMs: number, callback: () => void): Cancel {
  let cancelLate: Cancel | undefined;
  const dueMs = performance.now() + delayMs;
  const timer = setTimeout(() => {
    if (performance.now() - dueMs < lateMs) callback();
    else cancelLate = afterIo(callback);
  }, delayMs);
  return () => {
    clearTimeout(timer);
    cancelLate?.();
  };
}
