const mebibyte = 1024 * 1024;
/** The emergency begins this close to the limit. A large heap pauses longer, so it gets no more. */
const reserveBytesMax = 32 * mebibyte;
const reserveShareMax = 1 / 16;
/** Without growth there is no new garbage, and the collections would keep an idle process busy. */
const growthBytesMin = 4 * mebibyte;

export interface EmergencyHost {
  residentBytes(): number;
  /** The system may kill the process above this resident memory. */
  limitBytes(): number;
  nowMs(): number;
  /** Collects all garbage and returns its memory, while the thread does nothing else. */
  collectAtOnce(): void;
}

/**
 * Stops the commands for a collection before their garbage reaches the limit. An incremental
 * collection lets them go on, and fast writers then allocate more than the process has left.
 */
export class EmergencyCollection {
  readonly #host: EmergencyHost;
  readonly #thresholdBytes: number;
  #earliestMs = 0;
  /** The least resident memory since the last collection. */
  #lowestBytes = 0;

  constructor(host: EmergencyHost) {
    this.#host = host;
    const limitBytes = host.limitBytes();
    this.#thresholdBytes = limitBytes - Math.min(reserveBytesMax, limitBytes * reserveShareMax);
  }

  /** Call it several times a second while memory is tight. */
  check(): void {
    const startMs = this.#host.nowMs();
    const residentBytes = this.#host.residentBytes();
    this.#lowestBytes = Math.min(this.#lowestBytes, residentBytes);
    const hasGrown = residentBytes - this.#lowestBytes >= growthBytesMin;
    if (residentBytes < this.#thresholdBytes || !hasGrown || startMs < this.#earliestMs) return;
    this.#host.collectAtOnce();
    this.#lowestBytes = this.#host.residentBytes();
    // A process that stays so close to its limit still serves for half of the time.
    const endMs = this.#host.nowMs();
    this.#earliestMs = endMs + (endMs - startMs);
  }
}
