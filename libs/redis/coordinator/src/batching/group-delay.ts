/** A batch with this many operations is not delayed: its fixed cost is small in comparison. */
export const enoughOperations = 60;
/** With fewer operations at a time, a delay costs more than an additional batch. */
const manyOperations = 4;
/** A single connection with this many may be shared by many callers, so it counts as a crowd. */
const sharedOperations = 8;
/** How long a batch waits at most for the batches in flight, in ms. */
const forBatchesMaxMs = 10;
/** It then waits for their clients as long as the last batch took, within these limits. */
const forClientsMinMs = 1;
const forClientsMaxMs = 4;
/** The clients have returned when the batch has this share of the usual number of operations. */
const returnedShare = 0.95;
/** Factor per batch by which the usual number of operations decays. */
const forgetting = 0.98;
/** After waiting in vain for clients, up to this many batches do not wait for them. */
const skipsMax = 31;

/**
 * Group commit with a delay (PostgreSQL: `commit_delay`, `commit_siblings`). A small batch waits
 * for the one before it, and then for the clients that this one answered and that are about to send
 * their next command. If they do not, the next batches do not wait for them.
 */
export class GroupDelay {
  /** The number of operations that ends the present wait for clients. It is 0 without one. */
  awaited = 0;
  /** The recent maximum number of operations at a time. */
  #usual = 0;
  #forBatchesUntilMs: number | null = null;
  #forClientsUntilMs: number | null = null;
  /** The number of batches that will still not wait, and a measure of the recent vain waits. */
  #skips = 0;
  #backoff = 0;
  #wasLone = false;
  /** When the last batch left, and how long it took. That is null while it is away. */
  #leftMs = 0;
  #lastTookMs: number | null = 0;

  /**
   * The time until which the collected operations wait, or null if they may leave. Call it at the
   * end of every turn.
   */
  untilMs(collected: number, inFlight: number, isOneClient: boolean, nowMs: number): number | null {
    this.awaited = 0;
    if (inFlight === 0) this.#lastTookMs ??= nowMs - this.#leftMs;
    if (collected === 0) return null;
    this.#usual = Math.max(this.#usual, collected + inFlight);
    if (collected >= enoughOperations || this.#usual < manyOperations) return null;
    if (this.#wasLone && isLone(collected + inFlight, isOneClient)) return null;
    if (inFlight === 0) return this.#forClients(collected, nowMs);
    this.#forBatchesUntilMs ??= nowMs + forBatchesMaxMs;
    return nowMs < this.#forBatchesUntilMs ? this.#forBatchesUntilMs : null;
  }

  left(operations: number, isOneClient: boolean, nowMs: number): void {
    // Random arrivals fill a batch now and then, so one success does not end the backoff.
    if (this.#skips > 0) this.#skips--;
    else if (this.#forClientsUntilMs !== null) this.#backoff *= 3 / 4;
    this.#forBatchesUntilMs = this.#forClientsUntilMs = this.#lastTookMs = null;
    this.#leftMs = nowMs;
    this.#wasLone = isLone(operations, isOneClient);
    this.#usual *= forgetting;
    this.awaited = 0;
  }

  #forClients(collected: number, nowMs: number): number | null {
    const awaited = Math.min(this.#usual * returnedShare, enoughOperations);
    if (collected >= awaited || this.#skips > 0) return null;
    this.#forClientsUntilMs ??=
      nowMs + Math.min(Math.max(this.#lastTookMs ?? 0, forClientsMinMs), forClientsMaxMs);
    if (nowMs < this.#forClientsUntilMs) {
      this.awaited = awaited;
      return this.#forClientsUntilMs;
    }
    // The present batch counts too.
    this.#skips = 1 + Math.floor(this.#backoff);
    this.#backoff = Math.min(2 * this.#backoff + 1, skipsMax);
    this.#usual = collected;
    return null;
  }
}

function isLone(operations: number, isOneClient: boolean): boolean {
  return isOneClient && operations < sharedOperations;
}
