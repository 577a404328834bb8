/** Reads may block for this long in one turn of the event loop. The last one may exceed it. */
const blockingMsPerTurn = 0.2;
/** After a read that takes longer, the disk counts as slow for a multiple of that time. */
const slowMs = 1;
const slowFactor = 20;
const bytesMax = 16 * 1024;

/**
 * Decides which asynchronous reads run on the main thread all the same. Waking another thread and
 * being woken by it takes longer than a read from the page cache or a local SSD.
 */
export class QuickReads {
  readonly #now: () => number;
  readonly #afterTurn: (task: () => void) => void;
  /** The time that reads have taken in this turn, or null before the first. */
  #spentMs: number | null = null;
  #slowUntilMs = -Infinity;

  /** @param now returns monotonic milliseconds */
  constructor(now: () => number, afterTurn: (task: () => void) => void) {
    this.#now = now;
    this.#afterTurn = afterTurn;
  }

  /** Whether a small read may run on the main thread now. */
  get isAllowed(): boolean {
    return (this.#spentMs ?? 0) < blockingMsPerTurn && this.#now() >= this.#slowUntilMs;
  }

  /** Returns the result of `read`, or null if a thread must do it. */
  attempt(bytes: number, read: () => number): number | null {
    return bytes <= bytesMax && this.isAllowed ? this.run(read) : null;
  }

  /** Runs a read on the main thread, and counts its time. */
  run(read: () => number): number {
    const beginMs = this.#now();
    if (this.#spentMs === null) this.#afterTurn(() => (this.#spentMs = null));
    try {
      return read();
    } finally {
      const durationMs = this.#now() - beginMs;
      this.#spentMs = (this.#spentMs ?? 0) + durationMs;
      if (durationMs > slowMs) this.#slowUntilMs = beginMs + durationMs * slowFactor;
    }
  }
}
