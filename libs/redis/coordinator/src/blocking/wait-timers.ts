import type { Clock } from '@kiwi/raft-core';

/** The longest delay of a timer. For longer waits the timer is set again. */
const timerMsMax = 2 ** 30;
/** With fewer waits than this, each ends at its own time. */
const crowd = 32;
/** A wait in a crowd ends late by up to this share of its time-out, and up to this time. */
const lateShareMax = 1 / 16;
const lateMsMax = 100;

interface Timer {
  readonly callbacks: Set<() => void>;
  cancel: () => void;
}

/**
 * The timers of waiting commands. Each time-out goes through the log, where an entry costs far more
 * than a frame in it. So many waits end together, and their clients then return together too.
 * Redis checks its time-outs ten times a second.
 */
export class WaitTimers {
  readonly #clock: Clock;
  /** By their time in monotonic ms. */
  readonly #timers = new Map<number, Timer>();
  #count = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls back when a wait has timed out, and never earlier. Returns what cancels that. */
  add(beganMs: number, timeoutMs: number, callback: () => void): () => void {
    // Each step is half of the next, so different time-outs meet at the same times.
    const halvings = Math.ceil(Math.log2(lateMsMax / (timeoutMs * lateShareMax)));
    const stepMs = lateMsMax / 2 ** Math.max(0, halvings);
    const untilMs = beganMs + timeoutMs;
    const dueMs = this.#count < crowd ? untilMs : Math.ceil(untilMs / stepMs) * stepMs;
    const timer = this.#timers.get(dueMs) ?? this.#newTimer(dueMs);
    timer.callbacks.add(callback);
    this.#count++;
    return () => {
      if (!timer.callbacks.delete(callback)) return;
      this.#count--;
      if (timer.callbacks.size > 0 || this.#timers.get(dueMs) !== timer) return;
      timer.cancel();
      this.#timers.delete(dueMs);
    };
  }

  #newTimer(dueMs: number): Timer {
    const timer = { callbacks: new Set<() => void>(), cancel: () => undefined };
    this.#timers.set(dueMs, timer);
    this.#schedule(timer, dueMs);
    return timer;
  }

  #schedule(timer: Timer, dueMs: number): void {
    const clock = this.#clock;
    timer.cancel = clock.schedule(Math.min(Math.max(0, dueMs - clock.now()), timerMsMax), () => {
      if (clock.now() < dueMs) return this.#schedule(timer, dueMs);
      this.#timers.delete(dueMs);
      for (const callback of timer.callbacks) {
        timer.callbacks.delete(callback);
        this.#count--;
        callback();
      }
    });
  }
}
