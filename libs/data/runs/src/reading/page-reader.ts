import { summaryIndex } from '../format/checksum.ts';
import { awaitedMax, PageCache } from '../format/page-cache.ts';
import type { Page } from '../format/page.ts';
import { pageRecordsMax, Summary } from '../format/summary.ts';
import type { RunLimits } from '../limits.ts';
import type { PageSource } from '../ports.ts';
import { allocate } from '../records/bytes.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import type { Counters } from '../statistics.ts';

/** The failures that are kept for retries. Beyond that, a retry reads again. */
const failuresMax = 4096;

interface Read {
  readonly key: number;
  readonly work: () => Promise<void>;
  readonly done: Promise<boolean>;
  readonly resolve: (hasSucceeded: boolean) => void;
  waiters: number;
  next: Read | null;
}

/** Runs a few asynchronous reads at a time, and each of them once for all who wait for it. */
class ReadQueue {
  readonly #inFlightMax: number;
  readonly #reads = new Map<number, Read>();
  readonly #failures = new Map<number, { readonly error: unknown; waiters: number }>();
  #first: Read | null = null;
  #last: Read | null = null;
  #inFlight = 0;

  constructor(inFlightMax: number) {
    this.#inFlightMax = inFlightMax;
  }

  /** Starts or joins a read. The promise tells whether it has succeeded, and never rejects. */
  request(key: number, work: () => Promise<void>): Promise<boolean> {
    const known = this.#reads.get(key);
    if (known !== undefined) {
      known.waiters++;
      return known.done;
    }
    this.#failures.delete(key);
    let resolve!: Read['resolve'];
    const done = new Promise<boolean>((settle) => (resolve = settle));
    const read: Read = { key, work, done, resolve, waiters: 1, next: null };
    this.#reads.set(key, read);
    if (this.#last === null) this.#first = read;
    else this.#last.next = read;
    this.#last = read;
    if (this.#inFlight < this.#inFlightMax) void this.#drain();
    return done;
  }

  /** Throws the error of a failed read, once for each of its waiters. */
  throwFailure(key: number): void {
    const failure = this.#failures.get(key);
    if (failure === undefined) return;
    if (--failure.waiters === 0) this.#failures.delete(key);
    throw failure.error;
  }

  forgetFailure(key: number): void {
    if (this.#failures.size > 0) this.#failures.delete(key);
  }

  forgetFailures(): void {
    this.#failures.clear();
  }

  async #drain(): Promise<void> {
    this.#inFlight++;
    for (let read = this.#first; read !== null; read = this.#first) {
      this.#first = read.next;
      if (read.next === null) this.#last = null;
      try {
        await read.work();
        read.resolve(true);
      } catch (error) {
        if (this.#failures.size === failuresMax) this.forgetFailures();
        this.#failures.set(read.key, { error, waiters: read.waiters });
        read.resolve(false);
      }
      this.#reads.delete(read.key);
    }
    this.#inFlight--;
  }
}

/**
 * What happens when data is not cached. `blocking` reads it. The others start an asynchronous read
 * and return null; where such a read has failed, `trying` throws its error and `prefetching`
 * repeats it.
 */
export type ReadMode = 'blocking' | 'trying' | 'prefetching';

/** Gets verified summaries and blocks for lookups and scans, from the cache or the disk. */
export class PageReader {
  readonly cache: PageCache;
  readonly limits: RunLimits;
  readonly #counters: Counters;
  readonly #queue: ReadQueue;
  #source: PageSource | null = null;
  /** The read behind the last null. */
  #missed = Promise.resolve(true);

  constructor(limits: RunLimits, counters: Counters) {
    this.cache = new PageCache(counters, limits.blockCacheBytes);
    this.limits = limits;
    this.#counters = counters;
    this.#queue = new ReadQueue(limits.readsInFlight);
  }

  /** A store that has pages has a source too. */
  get source(): PageSource {
    return this.#source as PageSource;
  }

  set source(source: PageSource) {
    this.#source = source;
    this.#queue.forgetFailures();
  }

  summary(page: Page, mode: ReadMode): Summary | null {
    return this.cache.summary(page) ?? this.#missingSummary(page, mode);
  }

  /**
   * Returns a block from the cache, or brings it there.
   *
   * @param aheadBytes how much an asynchronous read may fetch, with the blocks that follow
   */
  block(summary: Summary, index: number, mode: ReadMode, aheadBytes = 0): Latin1Buffer | null {
    const { page } = summary;
    const cached = this.cache.block(page, index, mode !== 'prefetching');
    if (cached !== null) return cached;
    const offset = summary.offsetOf(index);
    if (mode === 'blocking') {
      const bytes = allocate(summary.offsetOf(index + 1) - offset);
      this.readSync(page, index, offset, bytes);
      summary.verify(index, bytes, 0);
      this.cache.addBlock(page, index, bytes, false);
      return bytes;
    }
    const end = summary.endOfRead(index, Math.min(aheadBytes, this.cache.blockBytesMin / 16));
    return this.#request(page, index, mode, offset, summary.offsetOf(end), (bytes) => {
      for (let block = index, at = 0; block < end; block++) {
        const to = summary.verify(block, bytes, at);
        const own = end === index + 1 ? bytes : allocate(to - at);
        if (own !== bytes) bytes.copy(own, 0, at, to);
        this.cache.addBlock(page, block, own, block === index);
        at = to;
      }
    });
  }

  /** Reads past the cache, from the start of a block or the summary. The caller verifies. */
  readSync(page: Page, index: number, offset: number, target: Uint8Array): void {
    this.#queue.forgetFailure(keyOf(page, index));
    this.#counters.reads++;
    this.#counters.blockingReads++;
    this.#counters.bytesRead += target.length;
    page.readSync(this.source, offset, target);
  }

  /**
   * Call it right after a null. It waits for that read, and for the further reads that `attempt`
   * starts, until the attempt has all it needs or a read fails. It resolves with false if the
   * attempt needs more at once than the cache promises to keep.
   */
  async follow(attempt: () => boolean): Promise<boolean> {
    for (let reads = 0; reads < awaitedMax; reads++) {
      if (!(await this.#missed) || attempt()) return true;
    }
    return false;
  }

  #missingSummary(page: Page, mode: ReadMode): Summary | null {
    if (mode !== 'blocking') {
      return this.#request(page, summaryIndex, mode, page.summaryAt, page.bytes, (bytes) =>
        this.cache.addSummary(new Summary(page, bytes), true),
      );
    }
    const bytes = allocate(page.bytes - page.summaryAt);
    this.readSync(page, summaryIndex, page.summaryAt, bytes);
    const summary = new Summary(page, bytes);
    this.cache.addSummary(summary, false);
    return summary;
  }

  #request(
    page: Page,
    index: number,
    mode: ReadMode,
    from: number,
    to: number,
    keep: (bytes: Latin1Buffer) => void,
  ): null {
    const key = keyOf(page, index);
    if (mode === 'trying') this.#queue.throwFailure(key);
    this.#missed = this.#queue.request(key, async () => {
      if (page.isDead) return;
      const { source } = this;
      const bytes = allocate(to - from);
      this.#counters.reads++;
      this.#counters.bytesRead += bytes.length;
      try {
        await page.read(source, from, bytes);
        keep(bytes);
      } catch (error) {
        // A commit may remove a file under a read. The next attempt then asks the new source.
        if (source === this.source && !page.isDead) throw error;
      }
    });
    return null;
  }
}

function keyOf(page: Page, index: number): number {
  return page.number * (pageRecordsMax + 1) + index;
}
