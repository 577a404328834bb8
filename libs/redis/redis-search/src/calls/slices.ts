import type { Clock } from '@kiwi/kernel';
import { Queue } from '@kiwi/redis-server';

/** A simulation makes slices tiny, so that short queries meet writes too. */
export interface SearchPace {
  /** A slice also ends after this many steps, because a virtual clock stands still meanwhile. */
  readonly stepsPerSlice: number;
}

export interface Job {
  /** Works until `isOver` says so after a step. Returns whether it could go on at once. */
  run(isOver: () => boolean): boolean;
}

export interface SlicesHost {
  readonly clock: Clock;
  readonly pace?: SearchPace | undefined;
  /** Whether nobody may read the state at present. */
  readonly isBlocked: () => boolean;
  /** Whether the indexes are falling behind the writes. */
  readonly isUrgent: () => boolean;
}

/** Between its limits, a slice takes this share of the other work in a turn of the event loop. */
const usual = { minMs: 0.2, maxMs: 2, share: 1 / 4 };
const urgent = { minMs: 2, maxMs: 20, share: 3 };
const defaultSteps = 1024;
const blockedMs = 10;

/** Gives all work of search one short slice in each turn of the event loop. Jobs take turns. */
export class Slices {
  readonly #host: SlicesHost;
  readonly #stepsMax: number;
  readonly #queue = new Queue<Job>();
  #isRunning = false;
  #isScheduled = false;
  /** What is left of the slice. Short jobs of several turns share one, which spares a timer. */
  #leftMs = usual.minMs;
  #leftSteps: number;
  #endMs = 0;

  constructor(host: SlicesHost) {
    this.#host = host;
    this.#leftSteps = this.#stepsMax = host.pace?.stepsPerSlice ?? defaultSteps;
  }

  /** Runs a job, at once if the slice has room. Do not call it inside `apply`. */
  run(job: Job): void {
    this.#queue.push(job);
    if (!this.#isRunning && !this.#isScheduled) this.#slice();
  }

  /** Runs a job in the next slice. */
  later(job: Job): void {
    this.#queue.push(job);
    if (!this.#isRunning) this.#schedule(0);
  }

  readonly #isOver = (): boolean => --this.#leftSteps <= 0 || this.#host.clock.now() >= this.#endMs;

  #slice(): void {
    const { clock, isBlocked } = this.#host;
    if (isBlocked()) return this.#schedule(blockedMs);
    this.#isRunning = true;
    this.#endMs = clock.now() + this.#leftMs;
    while (this.#queue.length > 0) {
      const job = this.#queue.shift();
      if (job.run(this.#isOver)) this.#queue.push(job);
      if (this.#isOver()) break;
    }
    this.#isRunning = false;
    this.#leftMs = this.#endMs - clock.now();
    if (this.#leftMs <= 0 || this.#leftSteps <= 0) this.#schedule(0);
  }

  #schedule(delayMs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const { clock, isUrgent } = this.#host;
    const pausedMs = clock.now();
    clock.schedule(delayMs, () => {
      const { minMs, maxMs, share } = isUrgent() ? urgent : usual;
      this.#leftMs = Math.min(Math.max(minMs, (clock.now() - pausedMs) * share), maxMs);
      this.#leftSteps = this.#stepsMax * Math.ceil(this.#leftMs / usual.minMs);
      this.#isScheduled = false;
      if (this.#queue.length > 0) this.#slice();
    });
  }
}
