import type { Steps } from '@kiwi/keyspace';

/** Durations of work between two iterations of the event loop, in milliseconds. */
export interface SliceLimits {
  readonly minMs: number;
  readonly maxMs: number;
  /** Between the limits, a slice takes this share of the last iteration's other work. */
  readonly share: number;
}

/**
 * The limits while clients are served. On a busy node an iteration takes long, and waiting for many
 * of them would prolong the checkpoint. That costs more, because everything overwritten in the
 * meantime must be preserved.
 */
export const whileServing: SliceLimits = { minMs: 0.5, maxMs: 2, share: 0.1 };
/** The limits during startup, when the node answers only `LOADING` and health checks. */
export const whileStarting: SliceLimits = { minMs: 10, maxMs: 10, share: 0 };

/** Under full pressure, a slice may take this long, and this multiple of the other work. */
const urgentMs = 20;
const urgentShare = 3;

/** No step works for longer. A slice that is later than this has waited, such as for the disk. */
const stepMsMax = 1;

/** Speeds the work up or slows it down. */
export interface SlicePace {
  /** Tells how urgent the work is. From 0 to 1, slices grow beyond their limits. */
  urgency(): number;
  /** Returns a wait that follows a slice of this length, or null for one turn of the event loop. */
  restAfter(sliceMs: number): Promise<void> | null;
}

const steady: SlicePace = { urgency: () => 0, restAfter: () => null };

/** Does work in slices, so that clients are served in between. */
export class Slices {
  readonly #now: () => number;
  readonly #nextTurn: () => Promise<void>;
  readonly #limits: SliceLimits;
  readonly #pace: SlicePace;
  #begunMs: number;
  #sliceMs: number;
  #workMs = 0;

  /**
   * @param nextTurn resolves after all other work had one turn of the event loop
   * @param limits duration of a slice: {@link whileServing} or {@link whileStarting}
   */
  constructor(
    now: () => number,
    nextTurn: () => Promise<void>,
    limits: SliceLimits,
    pace = steady,
  ) {
    this.#now = now;
    this.#nextTurn = nextTurn;
    this.#limits = limits;
    this.#pace = pace;
    this.#sliceMs = limits.minMs;
    this.#begunMs = now();
  }

  /** About how long the slices that have ended have worked. */
  get workMs(): number {
    return this.#workMs;
  }

  /** Whether it is time to `yield`. */
  get over(): boolean {
    return this.#now() - this.#begunMs >= this.#sliceMs;
  }

  /** Runs all steps and yields between them when it is time. */
  async run<T>(steps: Steps<T>): Promise<T> {
    for (;;) {
      const { done, value } = steps.next();
      if (this.over) await this.yield();
      if (done === true) return value;
    }
  }

  async yield(): Promise<void> {
    const endedMs = this.#now();
    this.#workMs += Math.min(endedMs - this.#begunMs, this.#sliceMs + stepMsMax);
    await (this.#pace.restAfter(endedMs - this.#begunMs) ?? this.#nextTurn());
    this.#begunMs = this.#now();
    const { minMs, maxMs, share } = this.#limits;
    const turnMs = this.#begunMs - endedMs;
    const usualMs = Math.min(Math.max(minMs, turnMs * share), maxMs);
    const urgency = Math.min(Math.max(0, this.#pace.urgency()), 1);
    this.#sliceMs = Math.max(usualMs, urgency * Math.min(turnMs * urgentShare, urgentMs));
  }
}
