/** The replies that no client of a node has read yet, and the memory that they may take. */
export interface UnsentReplies {
  readonly bytes: number;
  readonly bytesMax: number;
  /** The part that stays on the heap even while long output moves out of it. */
  readonly heapBytes: number;
  readonly heapBytesMax: number;
}

/** Above this share of the room on the heap, long replies stop sharing large values there. */
const crowdedShare = 1 / 64;
/** Replies may take this share of the room on the heap. */
const heapShare = 1 / 2;
/** The next measurement is due when this share of the free room is spent. */
const stepShare = 1 / 128;
const stepBytesMin = 256 * 1024;
const stepBytesMax = 16 * 1024 * 1024;

/**
 * The memory for the replies of all connections of a node. A measurement visits each connection,
 * so the next one waits until the replies since then could matter.
 */
export class ReplyCapacity {
  /** Whether replies must take as little of the heap as they can. */
  isCrowded = false;
  #isUsedUp = false;
  #stepBytes = 0;
  readonly #measure: () => UnsentReplies;

  constructor(measure: () => UnsentReplies) {
    this.#measure = measure;
  }

  /** What a read may take outside the heap. */
  get freeBytes(): number {
    const { bytes, bytesMax } = this.#measure();
    return bytesMax - bytes;
  }

  /** Counts output that has been written. */
  spend(bytes: number): void {
    if ((this.#stepBytes -= bytes) < 0) this.#refresh();
  }

  /** Clients may have read meanwhile, so only a new measurement says yes. */
  isUsedUp(): boolean {
    if (this.#isUsedUp) this.#refresh();
    return this.#isUsedUp;
  }

  #refresh(): void {
    const { bytes, bytesMax, heapBytes, heapBytesMax } = this.#measure();
    const freeBytes = Math.min(bytesMax - bytes, heapBytesMax * heapShare - heapBytes);
    this.isCrowded = bytes > heapBytesMax * crowdedShare;
    this.#isUsedUp = freeBytes < 0;
    // The data may fill the node before the step is over, and leave only a part of this room.
    this.#stepBytes = Math.max(stepBytesMin, Math.min(freeBytes * stepShare, stepBytesMax));
  }
}
