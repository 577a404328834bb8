/** V8 begins with less, so a young generation of this size has nothing to give back. */
const smallBytes = 4 * 1024 * 1024;
/** V8 judges by the allocations between its last collections, over about this time. */
const intervalMs = 5_000;
/** The event loop of an idle process is busy for less than this share of the time. */
const idleShare = 0.05;

export interface YoungGenerationHost {
  /** The memory that the young generation occupies. */
  bytes(): number;
  /** The time since the start of the process, and how much of it the event loop was busy. */
  times(): { readonly nowMs: number; readonly busyMs: number };
  collect(): void;
}

/**
 * Load makes V8's young generation grow to 32 MiB. V8 shrinks it only in a collection, and an
 * idle process allocates too little to cause one.
 */
export class YoungGeneration {
  readonly #host: YoungGenerationHost;
  #last = { nowMs: 0, busyMs: 0 };

  constructor(host: YoungGenerationHost) {
    this.#host = host;
  }

  /** Call it about once a second. */
  shrinkWhenIdle(): void {
    const last = this.#last;
    const times = this.#host.times();
    const elapsedMs = times.nowMs - last.nowMs;
    if (elapsedMs < intervalMs) return;
    this.#last = times;
    const isIdle = times.busyMs - last.busyMs < elapsedMs * idleShare;
    if (isIdle && this.#host.bytes() > smallBytes) this.#host.collect();
  }
}
