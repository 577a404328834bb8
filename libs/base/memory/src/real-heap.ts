/** Above this share of the heap, V8 does little but collect, and a restart may not fit. */
const highShare = 0.85;

export interface HeapFacts {
  readonly heapLimitBytes: number;
  /** The heap in use after the last major collection. Only a result above `highBytes` is recent. */
  readonly liveHeapBytes: (highBytes: number, estimatedBytes: number) => number;
}

/**
 * The last guard against estimates that are too low. It turns a high heap into a lower capacity, so
 * that a deletion or an eviction counts at once, and not only after the next collection.
 */
export class RealHeap {
  readonly #facts: HeapFacts;
  #liveBytes = 0;
  #capacityBytes = Infinity;

  constructor(facts: HeapFacts) {
    this.#facts = facts;
  }

  /** How large the estimate of the heap may be. It is Infinity unless the real heap is high. */
  capacityFor(estimatedBytes: number): number {
    const highBytes = this.#facts.heapLimitBytes * highShare;
    const liveBytes = this.#facts.liveHeapBytes(highBytes, estimatedBytes);
    if (liveBytes <= highBytes) this.#capacityBytes = Infinity;
    else if (liveBytes !== this.#liveBytes) {
      this.#capacityBytes = estimatedBytes - (liveBytes - highBytes);
    }
    this.#liveBytes = liveBytes;
    return this.#capacityBytes;
  }
}
