import { atBeat, beatAt } from './beat-timers.ts';
import type { Cancel, Clock } from './clock.ts';

/** A timer that fires later than this first waits for pending I/O. */
const lateMs = 20;
/** A shorter delay has its own timer, because a shared one is less exact. */
const sharedMinMs = 20;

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

/** Each callback gets a task of its own, so promises settle between them as between timers. */
export function afterBeat(atMs: number, callback: () => void): Cancel {
  let cancel = atBeat(atMs, true, () => {
    cancel = afterIo(callback);
  });
  return () => cancel();
}

function after(delayMs: number, callback: () => void): Cancel {
  let cancelLate: Cancel | undefined;
  const dueMs = performance.now() + delayMs;
  const beatMs = delayMs < sharedMinMs ? null : beatAt(dueMs);
  if (beatMs !== null) return afterBeat(beatMs, callback);
  const timer = setTimeout(() => {
    if (performance.now() - dueMs < lateMs) callback();
    else cancelLate = afterIo(callback);
  }, delayMs);
  return () => {
    clearTimeout(timer);
    cancelLate?.();
  };
}
