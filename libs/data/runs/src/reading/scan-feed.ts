import type { BlockReader } from '../format/block.ts';
import type { Page } from '../format/page.ts';
import type { Summary } from '../format/summary.ts';
import { BlockWindow } from './block-window.ts';
import type { PageReader, ReadMode } from './page-reader.ts';
import type { BlockFeed } from './run-cursor.ts';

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
