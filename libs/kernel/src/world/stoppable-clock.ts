import type { Cancel, Clock } from './clock.ts';

/** A clock whose timers end together, as those of a process do. */
export interface StoppableClock extends Clock {
  /** Cancels all timers, also those that are scheduled later. The time goes on. */
  readonly stop: () => void;
}

/** Gives one owner its own timers on a clock that others use too. */
export function stoppableClock(clock: Clock): StoppableClock {
  const pending = new Set<Cancel>();
  let isStopped = false;
  return {
    now: clock.now,
    wallClock: clock.wallClock,
    atEndOfTurn: clock.atEndOfTurn,
    schedule(delayMs, callback) {
      if (isStopped) return () => undefined;
      const cancel = clock.schedule(delayMs, () => {
        pending.delete(cancel);
        callback();
      });
      pending.add(cancel);
      return () => {
        if (pending.delete(cancel)) cancel();
      };
    },
    stop() {
      isStopped = true;
      for (const cancel of pending) cancel();
      pending.clear();
    },
  };
}
