import type { Consumer } from './consumers.ts';
import type { Ledger } from './ledger.ts';
import { mebibyte } from './limits.ts';

/** The limit for each replicated consumer while writes are refused, as for a smaller member. */
const bytesMaxWhileFull = 16 * mebibyte;
/** Clients may count on this share of a cache before its eviction, which the heap can bridge. */
const evictableShare = 1 / 6;

export type Usage = Readonly<Record<'bytes' | 'heapBytes', number>>;

/** What one consumer used on this node when it was last measured, and what it may still take. */
export class Account {
  readonly consumer: Consumer;
  bytes = 0;
  heapBytes = 0;
  readonly #ledger: Ledger;
  #measure = () => 0;
  #measureHeap: (() => number) | undefined;
  #dropSome: (() => boolean) | undefined;

  constructor(consumer: Consumer, ledger: Ledger) {
    this.consumer = consumer;
    this.#ledger = ledger;
  }

  /**
   * @param heapBytes is for a consumer that is only partly on the heap
   * @param dropSome frees some memory for {@link shrink}. It returns false if none is left.
   */
  measureWith(bytes: () => number, heapBytes?: () => number, dropSome?: () => boolean): void {
    this.#measure = bytes;
    this.#measureHeap = heapBytes;
    this.#dropSome = dropSome;
  }

  measure(): void {
    // Whole numbers keep the ledger's sums exact.
    const bytes = Math.ceil(this.#measure());
    const heapBytes = Math.ceil(this.#measureHeap?.() ?? (this.consumer.isOnHeap ? bytes : 0));
    if (!this.consumer.givesWay) {
      this.#ledger.otherBytes += bytes - this.bytes;
      this.#ledger.otherHeapBytes += heapBytes - this.heapBytes;
    }
    this.bytes = bytes;
    this.heapBytes = heapBytes;
  }

  /** It is negative above the limit. Another `overshoot` does not apply to the heap. */
  remaining(overshoot = this.consumer.overshoot): number {
    this.measure();
    return this.remainingBeside(this, overshoot);
  }

  /** Brings the consumer back within its limit. */
  shrink(): void {
    while (this.remaining() < 0) if (this.#dropSome?.() !== true) return;
  }

  /** The same as `remaining` if the consumer used this much. */
  remainingBeside({ bytes, heapBytes }: Usage, overshoot = this.consumer.overshoot): number {
    const ledger = this.#ledger;
    const { capacity, data } = ledger;
    const freeHeap = ledger.free('heap', this.consumer.overshoot);
    if (this.consumer.isOnHeap) {
      const isCache = ledger.evicts && data.disk === null && !ledger.isRefusing();
      const evictable = isCache ? data.heapBytes * evictableShare : 0;
      return this.#within(capacity.heapBytes, freeHeap + evictable, bytes);
    }
    // With data on disk, the cache is about to shrink to its budget.
    const surplus = Math.max(0, data.memoryBytes - (data.disk?.budgetBytes ?? Infinity));
    const free = ledger.free('memory', overshoot) + surplus;
    // Output and cursors must not both count on the same free memory, so output comes first.
    const taken = this === ledger.accounts.cursors ? ledger.accounts.output : null;
    return Math.min(
      this.#within(capacity.heapBytes, freeHeap - (taken?.heapBytes ?? 0), heapBytes),
      this.#within(capacity.totalBytes, free - (taken?.bytes ?? 0), bytes),
    );
  }

  /** An error line if the consumer may not grow by this much, else null. */
  refusalOf(addedBytes: number): string | null {
    if (addedBytes <= 0 || addedBytes <= this.remaining()) return null;
    // The others may have shrunk since they were measured.
    for (const other of this.#ledger.all) if (other.consumer.isOnHeap) other.measure();
    if (addedBytes <= this.remaining()) return null;
    return `OOM no memory is left for more ${this.consumer.description}. They use ${this.bytes} bytes.`;
  }

  #within(capacity: number, free: number, own: number): number {
    const { share, reserve, reserveBytesMin = 0, bytesMax = Infinity } = this.consumer;
    if (share === undefined || reserve === undefined) return free;
    const most = bytesMax < Infinity && this.#ledger.isRefusing() ? bytesMaxWhileFull : bytesMax;
    const reachable = this.consumer.givesWay ? free : free + own;
    const reserved = Math.max(capacity * reserve, reserveBytesMin);
    return Math.min(most, capacity * share, Math.max(reachable, reserved)) - own;
  }
}
