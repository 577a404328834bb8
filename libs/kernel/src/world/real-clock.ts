// The global of this name is a getter, which every reading of the clock would call.
import { performance } from 'node:perf_hooks';
import type { Cancel, Clock } from './clock.ts';

/** Periodic work happens at the multiples of this interval; see `onSharedTimer`. */
const intervalMs = 100;
/** Those who aim at a shared moment round their delay up, so they are due a little after it. */
const widthMs = 1.5;
/** A timer of Node.js may fire this much too early. */
const earlyMs = 1;

interface MomentTimer {
  readonly callbacks: Set<() => void>;
  readonly timer: NodeJS.Timeout;
  /** How many of the callbacks keep the process alive. */
  holders: number;
}

/** By the time  of the moment. */
const timers = new Map<number, MomentTimer>();

/** The shared moment to which a time of `performance.now()` belongs, or null. */
export function momentAt(timeMs: number): number | null {
  const pastMs = timeMs % intervalMs;
  return pastMs < widthMs ? Math.round(timeMs - pastMs) : null;
}

/**
 * Calls back at a shared moment, from one timer for all callers. Node.js rounds each timer by
 * itself, so separate ones for the same moment would wake the process two or three times.
 */
export function atMoment(atMs: number, keepsAlive: boolean, callback: () => void): Cancel {
  const shared = timers.get(atMs) ?? startTimer(atMs);
  const own = (): void => callback();
  shared.callbacks.add(own);
  if (keepsAlive && shared.holders++ === 0) shared.timer.ref();
  return () => {
    if (!shared.callbacks.delete(own)) return;
    if (keepsAlive && --shared.holders === 0) shared.timer.unref();
    if (shared.callbacks.size > 0 || timers.get(atMs) !== shared) return;
    clearTimeout(shared.timer);
    timers.delete(atMs);
  };
}

/**
 * Tells ten times a second how late the event loop is, in ms. It does not keep the process alive.
 */
export function watchSharedTimer(listener: (lateMs: number) => void): void {
  const atMs = (Math.floor((performance.now() + widthMs) / intervalMs) + 1) * intervalMs;
  atMoment(atMs, false, () => {
    listener(Math.max(0, performance.now() - atMs - earlyMs));
    watchSharedTimer(listener);
  });
}

function startTimer(atMs: number): MomentTimer {
  const callbacks = new Set<() => void>();
  const fire = (): void => {
    timers.delete(atMs);
    for (const callback of callbacks) callback();
    // Whoever keeps a way to cancel would keep the owners of all these callbacks in memory.
    callbacks.clear();
  };
  // The process may have paused since the moment was chosen, and Node.js warns of a negative delay.
  const delayMs = Math.max(0, Math.ceil(atMs - performance.now()));
  const timer = setTimeout(fire, delayMs + earlyMs).unref();
  const shared = { callbacks, timer, holders: 0 };
  timers.set(atMs, shared);
  return shared;
}

/** A timer that fires later than this first waits for pending I/O. */
const lateMs = 20;
/** A shorter delay has its own timer, because a shared one is less exact. */
const sharedMinMs = 20;
/** A timer of Node.js fires at once if its delay exceeds 24.8 days. */
const delayMsMax = 24 * 86_400_000;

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
export function afterMoment(atMs: number, callback: () => void): Cancel {
  let cancel = atMoment(atMs, true, () => {
    cancel = afterIo(callback);
  });
  return () => cancel();
}

function after(delayMs: number, callback: () => void): Cancel {
  if (delayMs > delayMsMax) {
    let cancel = after(delayMsMax, () => {
      cancel = after(delayMs - delayMsMax, callback);
    });
    return () => cancel();
  }
  let cancelLate: Cancel | undefined;
  const dueMs = performance.now() + delayMs;
  const momentMs = delayMs < sharedMinMs ? null : momentAt(dueMs);
  if (momentMs !== null) return afterMoment(momentMs, callback);
  const timer = setTimeout(() => {
    if (performance.now() - dueMs < lateMs) callback();
    else cancelLate = afterIo(callback);
  }, delayMs);
  return () => {
    clearTimeout(timer);
    cancelLate?.();
  };
}
