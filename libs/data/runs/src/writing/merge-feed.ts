import type { BlockReader } from '../format/block.ts';
import type { Page } from '../format/page.ts';
import { Summary } from '../format/summary.ts';
import { BlockWindow } from '../reading/block-window.ts';
import type { BlockFeed } from '../reading/run-cursor.ts';
import { allocate } from '../records/bytes.ts';

export type ReadPage = (page: Page, offset: number, target: Uint8Array) => Promise<void>;

/** Feeds one input of a merge with large asynchronous reads. It adds nothing to the cache. */
export class MergeFeed implements BlockFeed {
  /** The longest read, unless one block is longer. */
  readBytes = 0;
  readonly #read: ReadPage;
  readonly #window = new BlockWindow();
  #summary: Summary | null = null;
  #wanted: (() => Promise<void>) | null = null;

  constructor(read: ReadPage) {
    this.#read = read;
  }

  summary(page: Page): Summary | null {
    if (this.#summary?.page === page) return this.#summary;
    if (page.cachedSummary !== null) return page.cachedSummary.value;
    this.#wanted = async () => {
      const bytes = allocate(page.bytes - page.summaryAt);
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
