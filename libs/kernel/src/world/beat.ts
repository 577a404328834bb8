import type { Cancel, Clock } from './clock.ts';

type BeatClock = Pick<Clock, 'now' | 'schedule'>;

/** A timer may fire this much too early, and must not be set for the same beat again. */
const earlyMs = 2;

interface Beat {
  readonly listeners: Set<() => void>;
  cancel: Cancel;
}

/** By clock and interval. */
const beats = new WeakMap<BeatClock, Map<number, Beat>>();

/** The time from `nowMs` to the next multiple of `intervalMs`. */
export function untilBeatMs(nowMs: number, intervalMs: number): number {
  return Math.ceil((Math.floor((nowMs + earlyMs) / intervalMs) + 1) * intervalMs - nowMs);
}

/**
 * Calls back whenever the clock reaches a multiple of `intervalMs`. Waking up costs an idle process
 * more than its periodic work does, so all such work should happen at the same moments.
 */
export function onBeat(clock: BeatClock, intervalMs: number, callback: () => void): Cancel {
  const ofClock = beats.get(clock) ?? new Map<number, Beat>();
  const beat = ofClock.get(intervalMs) ?? startBeat(clock, intervalMs);
  beats.set(clock, ofClock.set(intervalMs, beat));
  const listener = (): void => callback();
  beat.listeners.add(listener);
  return () => {
    if (!beat.listeners.delete(listener) || beat.listeners.size > 0) return;
    beat.cancel();
    ofClock.delete(intervalMs);
  };
}

function startBeat(clock: BeatClock, intervalMs: number): Beat {
  const schedule = (): Cancel => clock.schedule(untilBeatMs(clock.now(), intervalMs), tick);
  const tick = (): void => {
    // The next timer comes first, so that a listener can cancel it.
    beat.cancel = schedule();
    // A listener that another one adds waits for the next beat.
    for (const listener of [...beat.listeners]) if (beat.listeners.has(listener)) listener();
  };
  const beat: Beat = { listeners: new Set(), cancel: schedule() };
  return beat;
}

/** Resolves when the clock next reaches a multiple of `intervalMs`. */
export function nextBeat(clock: BeatClock, intervalMs: number): Promise<void> {
  return new Promise((resolve) => {
    const cancel = onBeat(clock, intervalMs, () => {
      cancel();
      resolve();
    });
  });
}
