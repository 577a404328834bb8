import type { Latin1Buffer } from '../records/bytes.ts';
import type { Counters } from '../statistics.ts';
import { summaryIndex } from './checksum.ts';
import type { Page } from './page.ts';
import type { Summary } from './summary.ts';

/** The objects around the bytes of an entry. */
const overheadBytes = 300;
/** So many results of asynchronous reads stay whatever the budget, so that a retry finds them. */
export const awaitedMax = 64;
/** A larger block loses that protection as soon as an operation has used it. */
const largeBytes = 16 * 1024;

/** A summary or a verified block in the cache. */
export interface Cached<T = unknown> {
  readonly value: T;
  readonly page: Page;
  readonly index: number;
  readonly bytes: number;
  isReferenced: boolean;
  queue: Queue | null;
  older: Cached | null;
  newer: Cached | null;
}

class Queue {
  oldest: Cached | null = null;
  newest: Cached | null = null;
  bytes = 0;
  length = 0;

  push(entry: Cached): void {
    entry.queue?.remove(entry);
    entry.queue = this;
    entry.older = this.newest;
    if (this.newest === null) this.oldest = entry;
    else this.newest.newer = entry;
    this.newest = entry;
    this.bytes += entry.bytes;
    this.length++;
  }

  remove(entry: Cached): void {
    if (entry.older === null) this.oldest = entry.newer;
    else entry.older.newer = entry.newer;
    if (entry.newer === null) this.newest = entry.older;
    else entry.newer.older = entry.older;
    entry.queue = entry.older = entry.newer = null;
    this.bytes -= entry.bytes;
    this.length--;
  }
}

/**
 * Keeps summaries and blocks within a budget. It evicts the oldest entry, but gives a second chance
 * to one that was used. Evicted memory is never reused, so a cursor may go on reading it.
 */
export class PageCache {
  readonly #counters: Counters;
  readonly #blockBytesMax: number;
  readonly #summaries = new Queue();
  readonly #blocks = new Queue();
  readonly #awaited = new Queue();
  readonly #usedLarge = new Set<Cached>();
  #bytesMax = 64 * 1024 * 1024;

  constructor(counters: Counters, blockBytesMax: number) {
    this.#counters = counters;
    this.#blockBytesMax = blockBytesMax;
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  set bytesMax(bytes: number) {
    if (!(bytes >= 0)) throw new RangeError(`The cache cannot have ${bytes} bytes.`);
    this.#bytesMax = bytes;
    this.#trim();
  }

  /** What blocks may take even when summaries need the room. Summaries save more reads. */
  get blockBytesMin(): number {
    return Math.min(this.#bytesMax / 8, this.#blockBytesMax);
  }

  /** What blocks may take beside the summaries that are cached now. */
  get blockRoomBytes(): number {
    const free = Math.min(this.#bytesMax - this.#summaries.bytes, this.#blockBytesMax);
    return Math.max(free, this.blockBytesMin);
  }

  summary(page: Page): Summary | null {
    const entry = page.cachedSummary;
    if (entry === null) return null;
    entry.isReferenced = true;
    return entry.value;
  }

  /** @param isUse false for a prefetch, which leaves the block for a later operation */
  block(page: Page, index: number, isUse: boolean): Latin1Buffer | null {
    const entry = page.cachedBlocks?.get(index);
    if (entry === undefined) return null;
    entry.isReferenced = true;
    if (isUse && entry.bytes > largeBytes && entry.queue === this.#awaited)
      this.#usedLarge.add(entry);
    return entry.value;
  }

  addSummary(summary: Summary, isAwaited: boolean): void {
    const { page } = summary;
    if (page.isDead) return;
    page.cachedSummary ??= entryOf(summary, page, summaryIndex, page.bytes - page.summaryAt);
    this.#add(page.cachedSummary, isAwaited);
  }

  addBlock(page: Page, index: number, bytes: Latin1Buffer, isAwaited: boolean): void {
    if (page.isDead) return;
    const blocks = (page.cachedBlocks ??= new Map<number, Cached<Latin1Buffer>>());
    const entry = blocks.get(index) ?? entryOf(bytes, page, index, bytes.length);
    blocks.set(index, entry);
    this.#add(entry, isAwaited);
  }

  /** Call it when an operation has completed without a miss. */
  settle(): void {
    if (this.#usedLarge.size === 0) return;
    for (const entry of this.#usedLarge)
      if (entry.queue === this.#awaited) this.#blocks.push(entry);
    this.#usedLarge.clear();
    this.#trim();
  }

  /** Forgets pages that have left the store, and results that nobody has come back for. */
  bury(pages: Iterable<Page>): void {
    for (const page of pages) {
      page.isDead = true;
      if (page.cachedSummary !== null) this.#evict(page.cachedSummary);
      for (const entry of page.cachedBlocks?.values() ?? []) this.#evict(entry);
    }
    this.#usedLarge.clear();
    this.#limitAwaited(0);
    this.#trim();
  }

  #add(entry: Cached, isAwaited: boolean): void {
    if (isAwaited) this.#awaited.push(entry);
    else if (entry.queue === null) this.#queueOf(entry).push(entry);
    this.#limitAwaited(awaitedMax);
    this.#trim();
  }

  #limitAwaited(length: number): void {
    while (this.#awaited.length > length) {
      const entry = this.#awaited.oldest as Cached;
      this.#queueOf(entry).push(entry);
    }
  }

  #trim(): void {
    const blocks = this.#blocks;
    const summaries = this.#summaries;
    for (;;) {
      const bytes = blocks.bytes + summaries.bytes + this.#awaited.bytes;
      this.#counters.cacheBytes = bytes;
      if (bytes <= this.#bytesMax && blocks.bytes <= this.#blockBytesMax) return;
      const queue =
        blocks.bytes > this.blockBytesMin || summaries.length === 0 ? blocks : summaries;
      const entry = queue.oldest;
      if (entry === null) return;
      if (entry.isReferenced) queue.push(entry);
      else this.#evict(entry);
      entry.isReferenced = false;
    }
  }

  #evict(entry: Cached): void {
    const { page, index } = entry;
    entry.queue?.remove(entry);
    if (index === summaryIndex) page.cachedSummary = null;
    else page.cachedBlocks?.delete(index);
    if (page.cachedBlocks?.size === 0) page.cachedBlocks = null;
  }

  #queueOf(entry: Cached): Queue {
    return entry.index === summaryIndex ? this.#summaries : this.#blocks;
  }
}

function entryOf<T>(value: T, page: Page, index: number, length: number): Cached<T> {
  const bytes = length + overheadBytes;
  return { value, page, index, bytes, isReferenced: false, queue: null, older: null, newer: null };
}
