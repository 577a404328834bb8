import type { BlockReader } from '../format/block.ts';
import type { Page } from '../format/page.ts';
import type { Run } from '../format/stack.ts';
import { Summary } from '../format/summary.ts';
import type { RunLimits } from '../limits.ts';
import type { Pace, PageSink } from '../ports.ts';
import { BlockWindow, RunCursor } from '../reading/run-cursor.ts';
import type { BlockFeed } from '../reading/run-cursor.ts';
import { allocate, noBytes } from '../records/bytes.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import { Merger } from '../records/merger.ts';
import type { Cursor } from '../records/merger.ts';
import { beforeAll } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import type { DiscardedRanges } from './discarded-ranges.ts';
import { RunOutput } from './run-writer.ts';

type ReadPage = (page: Page, offset: number, target: Uint8Array) => Promise<void>;

/** Feeds one input of a merge with large asynchronous reads. It adds nothing to the cache. */
class MergeFeed implements BlockFeed {
  /** The longest read, unless one block is longer. */
  readBytes = 0;
  readonly #read: ReadPage;
  readonly #window = new BlockWindow();
  #summary: Summary | null = null;
  /** It is reused, because the compaction thread seldom collects its old garbage. */
  #summaryBytes = noBytes;
  #wanted: (() => Promise<void>) | null = null;

  constructor(read: ReadPage) {
    this.#read = read;
  }

  summary(page: Page): Summary | null {
    if (this.#summary?.page === page) return this.#summary;
    if (page.cachedSummary !== null) return page.cachedSummary.value;
    this.#wanted = async () => {
      const length = page.bytes - page.summaryAt;
      if (this.#summaryBytes.length < length) this.#summaryBytes = allocate(2 * length);
      const bytes = this.#summaryBytes.subarray(0, length) as Latin1Buffer;
      this.#summary = null;
      await this.#read(page, page.summaryAt, bytes);
      this.#summary = new Summary(page, bytes);
    };
    return null;
  }

  open(summary: Summary, block: number, reader: BlockReader): boolean {
    if (this.#window.open(summary, block, reader)) return true;
    this.#wanted = () => {
      const target = this.#window.move(summary, block, this.readBytes);
      return this.#read(summary.page, summary.offsetOf(block), target);
    };
    return false;
  }

  /** Reads what the cursor has stalled on, if anything. */
  load(): Promise<void> | undefined {
    const wanted = this.#wanted;
    this.#wanted = null;
    return wanted?.();
  }
}

/** The inputs of one new run. */
export interface Merge {
  /** Begins a walk over the flushed records, without the discarded ones. */
  readonly changes: () => Cursor;
  /** Loads what that walk has stalled on, if anything. */
  readonly loadChanges?: () => Promise<void> | undefined;
  /** From the newest to the oldest. */
  readonly runs: readonly Run[];
  readonly from: Position;
  readonly discarded: DiscardedRanges;
  /** See `RunInput`. */
  readonly older: readonly [first: number, last: number];
}

export interface MergeHost {
  readonly limits: RunLimits;
  readonly numbers: { nextPage: number };
  readonly read: ReadPage;
  readonly sink: PageSink;
  readonly pace: Pace;
  readonly onPage: (summary: Summary) => void;
  /** Throws if the cut has ended, after which its memtables may change. */
  readonly check: () => void;
}

/** Does one merge after the other in the same buffers, on whichever thread. */
export class RunMerger {
  readonly output: RunOutput;
  readonly #host: MergeHost;
  readonly #feeds: MergeFeed[] = [];

  constructor(host: MergeHost) {
    this.#host = host;
    this.output = new RunOutput(host);
  }

  merge({ changes, loadChanges, runs, from, discarded, older }: Merge): Promise<Page[]> {
    const { limits, read, check } = this.#host;
    check();
    const readBytes = Math.ceil(limits.mergeBufferBytes / Math.max(runs.length, 4));
    const cursors = runs.map((run, index) => {
      const feed = (this.#feeds[index] ??= new MergeFeed(read));
      // A run that shares its pages must not read much beyond its own part of them.
      feed.readBytes = Math.min(readBytes, run.bytes);
      return discarded.skipping(new RunCursor(run, from, feed));
    });
    return this.output.write({
      records: new Merger([changes(), ...cursors]),
      load: async () => {
        await Promise.all([loadChanges?.(), ...this.#feeds.map((feed) => feed.load())]);
      },
      older,
    });
  }

  /** Writes the records and tombstones of some pages again, without the discarded ones. */
  copy(run: Run, discarded: DiscardedRanges): Promise<Page[]> {
    const { limits, read } = this.#host;
    const feed = (this.#feeds[0] ??= new MergeFeed(read));
    feed.readBytes = limits.readAheadBytes;
    return this.output.write({
      records: new Merger([discarded.skipping(new RunCursor(run, beforeAll, feed))]),
      load: async () => feed.load(),
      older: [-Infinity, Infinity],
    });
  }
}
