import { BlockReader } from '../format/block.ts';
import type { Page } from '../format/page.ts';
import { indexOf, isAmbiguous } from '../format/separator.ts';
import type { Run } from '../format/stack.ts';
import type { Summary } from '../format/summary.ts';
import { allocate, noBytes } from '../records/bytes.ts';
import type { Cursor, Step } from '../records/merger.ts';
import { compare, RecordView } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import type { PageReader, ReadMode } from './page-reader.ts';

/** Consecutive blocks of a page, read at once into memory that the next read reuses. */
export class BlockWindow {
  #bytes = noBytes;
  #summary: Summary | null = null;
  #first = 0;
  #end = 0;

  /** Moves the window to a block. The caller must fill the returned memory from its offset on. */
  move(summary: Summary, first: number, bytesMax: number): Uint8Array {
    this.#summary = summary;
    this.#first = first;
    this.#end = summary.endOfRead(first, bytesMax);
    const length = summary.offsetOf(this.#end) - summary.offsetOf(first);
    const size = this.#bytes.length;
    if (size < length || size > 2 * Math.max(length, bytesMax)) {
      this.#bytes = allocate(Math.max(length, Math.min(2 * length, bytesMax)));
    }
    return this.#bytes.subarray(0, length);
  }

  /** Verifies and opens a block, if the window has it. */
  open(summary: Summary, block: number, reader: BlockReader): boolean {
    if (summary !== this.#summary || block < this.#first || block >= this.#end) return false;
    const at = summary.offsetOf(block) - summary.offsetOf(this.#first);
    reader.open(this.#bytes, at, summary.verify(block, this.#bytes, at));
    return true;
  }
}

/** A scan that takes no more blocks from a run is short, and may well be repeated. */
const cachedBlocksMax = 3;

/** Feeds a scan: its first blocks through the cache, and then ever longer reads past the cache. */
export class ScanFeed implements BlockFeed {
  readonly #pages: PageReader;
  readonly #mode: ReadMode;
  #window: BlockWindow | null = null;
  #opened = 0;

  constructor(pages: PageReader, mode: ReadMode) {
    this.#pages = pages;
    this.#mode = mode;
  }

  summary(page: Page): Summary | null {
    return this.#pages.summary(page, this.#mode);
  }

  open(summary: Summary, block: number, reader: BlockReader): boolean {
    const { blockBytes, readAheadBytes } = this.#pages.limits;
    const opened = this.#opened++;
    const aheadBytes = Math.min(2 * opened * blockBytes, readAheadBytes);
    const isPrefetched = summary.page.cachedBlocks?.has(block) === true;
    if (this.#mode !== 'blocking' || opened < cachedBlocksMax || isPrefetched) {
      const bytes = this.#pages.block(summary, block, this.#mode, aheadBytes);
      if (bytes !== null) reader.open(bytes, 0, bytes.length);
      return bytes !== null;
    }
    const window = (this.#window ??= new BlockWindow());
    if (window.open(summary, block, reader)) return true;
    const target = window.move(summary, block, aheadBytes);
    this.#pages.readSync(summary.page, block, summary.offsetOf(block), target);
    return window.open(summary, block, reader);
  }
}

/** Supplies one cursor with verified data. Null and false mean that the cursor must wait. */
export interface BlockFeed {
  summary(page: Page): Summary | null;
  open(summary: Summary, block: number, reader: BlockReader): boolean;
}

/** No place compares as at or above this, not even Infinity. */
export const noEnd = NaN;

/** Walks over a run from a position on. */
export class RunCursor implements Cursor {
  readonly record = new RecordView();
  readonly #run: Run;
  readonly #feed: BlockFeed;
  readonly #endPlace: number;
  readonly #reader = new BlockReader();
  /** Null once the cursor has reached it. */
  #start: Position | null;
  #page: number;
  #summary: Summary | null = null;
  /** The next block to open. */
  #block = 0;
  /** The summary of the open block, and the number of the next record in its page. */
  #opened: Summary | null = null;
  #number = 0;

  /** @param endPlace it reads no block that begins at this place or later */
  constructor(run: Run, from: Position, feed: BlockFeed, endPlace = noEnd) {
    const start = run.from !== null && compare(from, run.from) < 0 ? run.from : from;
    let page = indexOf(run.pages, start);
    while (page > 0 && isAmbiguous((run.pages[page] as Page).separator, start)) page--;
    this.#run = run;
    this.#feed = feed;
    this.#endPlace = endPlace;
    this.#start = start;
    this.#page = start.place > (run.pages[page] as Page).lastPlace ? page + 1 : page;
  }

  next(): Step {
    const { record } = this;
    for (;;) {
      if (!this.#reader.next(record)) {
        const step = this.#openBlock();
        if (step !== 'record') return step;
        continue;
      }
      // A merge would otherwise hash every key again.
      record.fingerprint = (this.#opened as Summary).fingerprintAt(this.#number++);
      if (this.#start === null || compare(record, this.#start) >= 0) {
        this.#start = null;
        const { to } = this.#run;
        return to !== null && compare(record, to) >= 0 ? 'end' : 'record';
      }
    }
  }

  #openBlock(): Step {
    if (this.#summary === null) {
      const page = this.#run.pages[this.#page];
      if (page === undefined || page.separator.place >= this.#endPlace) return 'end';
      this.#summary = this.#feed.summary(page);
      if (this.#summary === null) return 'stalled';
      this.#block = this.#start === null ? 0 : firstBlock(this.#summary, this.#start);
    }
    if (this.#summary.placeOf(this.#block) >= this.#endPlace) return 'end';
    if (!this.#feed.open(this.#summary, this.#block, this.#reader)) return 'stalled';
    this.#opened = this.#summary;
    this.#number = this.#summary.firstRecordOf(this.#block);
    if (++this.#block === this.#summary.page.blocks) {
      this.#summary = null;
      this.#page++;
    }
    return 'record';
  }
}

function firstBlock(summary: Summary, start: Position): number {
  let block = summary.blockOf(start);
  while (summary.mayPrecede(block, start)) block--;
  return block;
}
