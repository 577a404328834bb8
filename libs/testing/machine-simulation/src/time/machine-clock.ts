import type { Cancel, Clock } from '@kiwi/kernel';
import type { EventLoop } from './event-loop.ts';
import type { Scheduler } from './scheduler.ts';

/** What a turn of the event loop takes. Code that turns until some time has passed needs it. */
const turnMs = 0.125;
/** As with `realClock`, a timer that is later than this first lets pending I/O run. */
const lateMs = 20;

/** A time of the run in which a wall clock was wrong, and what it showed meanwhile. */
export interface ClockError {
  readonly fromMs: number;
  readonly toMs: number;
  readonly shownFromMs: number;
  readonly shownToMs: number;
}

/** The clocks of one machine. Both run at one rate, and only the wall clock can be stepped. */
export class MachineClock {
  readonly #scheduler: Scheduler;
  readonly #errors: ClockError[] = [];
  #stepMs = 0;
  #rate = 1;
  #rateSince = 0;
  #readingThen = 0;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /** Monotonic milliseconds. */
  get now(): number {
    return this.#readingThen + (this.#scheduler.now - this.#rateSince) * this.#rate;
  }

  get wallClock(): number {
    return Math.floor(this.#scheduler.startOfRun + this.now + this.stepMs);
  }

  /** How far the wall clock is ahead of the true time. */
  get errorMs(): number {
    return this.now + this.stepMs - this.#scheduler.now;
  }

  /** How far the wall clock has been stepped. */
  get stepMs(): number {
    return this.#stepMs;
  }

  set stepMs(stepMs: number) {
    this.runAt(this.#rate);
    this.#stepMs = stepMs;
  }

  /** The errors that have ended, in milliseconds since the start of the run. */
  get errors(): readonly ClockError[] {
    return this.#errors;
  }

  /** With 1.01, the clocks gain 10 ms in each second from now on. */
  runAt(rate: number): void {
    if (this.#rate !== 1 || Math.abs(this.errorMs) > 0.01) {
      const fromMs = this.#rateSince;
      const toMs = this.#scheduler.now;
      const shownFromMs = this.#readingThen + this.#stepMs;
      const shownToMs = this.now + this.#stepMs;
      this.#errors.push({ fromMs, toMs, shownFromMs, shownToMs });
    }
    this.#readingThen = this.now;
    this.#rateSince = this.#scheduler.now;
    this.#rate = rate;
  }

  /** Lets monotonic time pass within one task, as its work would. The wall clock stays right. */
  spend(ms: number): void {
    this.stepMs -= ms;
    this.#readingThen += ms;
  }

  /** Steps the wall clock to the true time, as NTP does. */
  correct(): void {
    this.stepMs -= this.errorMs;
  }

  /** The clock of a process that starts now, or that seems to have run for some time. */
  attach(loop: EventLoop, uptimeMs = 0): Clock {
    const startedAt = this.now - uptimeMs;
    return {
      now: () => this.now - startedAt,
      wallClock: () => this.wallClock,
      schedule: (delayMs, callback) =>
        delayMs > 0 ? this.#timer(loop, delayMs, callback) : loop.after(turnMs, callback),
      atEndOfTurn: (task) => void loop.after(turnMs, task),
    };
  }

  #timer(loop: EventLoop, delayMs: number, callback: () => void): Cancel {
    // Node.js has no timer below a millisecond.
    const waitMs = delayMs < 1 ? 1 : delayMs;
    const due = this.now + waitMs;
    const fire = (): void => {
      const leftMs = due - this.now;
      if (leftMs > 0.001) cancel = loop.after(leftMs / this.#rate, fire);
      else if (leftMs < -lateMs) cancel = loop.after(turnMs, callback);
      else callback();
    };
    let cancel = loop.after(waitMs / this.#rate, fire);
    return () => cancel();
  }
}
