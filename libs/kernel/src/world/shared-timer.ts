import type { Cancel, Clock } from './clock.ts';

type TimerClock = Pick<Clock, 'now' | 'schedule'>;

/** A timer may fire this much too early, and must not be set for the same moment again. */
const earlyMs = 2;

interface SharedTimer {
  readonly listeners: Set<() => void>;
  cancel: Cancel;
}

/** By clock and interval. */
const timers = new WeakMap<TimerClock, Map<number, SharedTimer>>();

/** The time from `nowMs` to the next multiple of `intervalMs`. */
export function untilSharedTimerMs(nowMs: number, intervalMs: number): number {
  return Math.ceil((Math.floor((nowMs + earlyMs) / intervalMs) + 1) * intervalMs - nowMs);
}

/**
 * Calls back whenever the clock reaches a multiple of `intervalMs`. Waking up costs an idle process
 * more than its periodic work does, so all such work should happen at the same moments.
 */
export function onSharedTimer(clock: TimerClock, intervalMs: number, callback: () => void): Cancel {
  const ofClock = timers.getOrInsert(clock, new Map());
  const timer = ofClock.getOrInsertComputed(intervalMs, () => startTimer(clock, intervalMs));
  const listener = (): void => callback();
  timer.listeners.add(listener);
  return () => {
    if (!timer.listeners.delete(listener) || timer.listeners.size > 0) return;
    timer.cancel();
    ofClock.delete(intervalMs);
  };
}

function startTimer(clock: TimerClock, intervalMs: number): SharedTimer {
  const schedule = (): Cancel => clock.schedule(untilSharedTimerMs(clock.now(), intervalMs), tick);
  const tick = (): void => {
    // The next timer comes first, so that a listener can cancel it.
    timer.cancel = schedule();
    // A listener that another one adds waits for the next moment.
    for (const listener of [...timer.listeners]) if (timer.listeners.has(listener)) listener();
  };
  const timer: SharedTimer = { listeners: new Set(), cancel: schedule() };
  return timer;
}

/** Resolves when the clock next reaches a multiple of `intervalMs`. */
export function nextSharedTimer(clock: TimerClock, intervalMs: number): Promise<void> {
  return new Promise((resolve) => {
    const cancel = onSharedTimer(clock, intervalMs, () => {
      cancel();
      resolve();
    });
  });
}
