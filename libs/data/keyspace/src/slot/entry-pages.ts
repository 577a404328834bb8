import { blockBytes, blockOffset, sizeClassFor, slabBlocksShift } from '../arena/arena.ts';
import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import { entryEnd, tombstoneFlag, readReference, writeReference } from './entry.ts';
import { EntryHashTable } from './entry-hash-table.ts';

/** The header of a page: number of the next page (4 bytes), size class (1), bytes in use (2). */
const headerBytes = 7;
const classAt = 4;
const usedAt = 5;

/**
 * The first page has room for one entry. Later pages hold several entries up to a size, or a
 * quarter of all previous pages up to a limit. This keeps both the unused room and the number of
 * pages small.
 */
const entriesPerPage = 4;
const smallPageBytes = 256;
const pageShareShift = 2;
const pageBytesMax = 1024;

/** A position between two entries: the page, and the offset in its slab. */
export interface PageMark {
  readonly page: number;
  readonly offset: number;
}

/**
 * A chain of pages: the first one (-1 if there is none), and the end of the entries in the last
 * one.
 */
export interface PageChain {
  readonly first: number;
  readonly end: PageMark;
}

/**
 * The entries of a part in a chain of blocks, and the hash table that finds them. This is a base
 * class of the part rather than a member: a separate object would take the memory of several
 * entries and cost another cache miss per access.
 */
export abstract class EntryPages extends EntryHashTable {
  /** Bytes of all pages. */
  protected pageBytes = 0;
  private firstPage = -1;
  private lastPage = -1;
  /** Offsets in the slab of the last page: the next entry, and the end of the page. */
  private tail = 0;
  private tailEnd = 0;

  /** Makes room for an entry of `length` bytes. Returns its offset in `lastSlab`. */
  protected append(length: number): number {
    if (this.tail + length > this.tailEnd) this.addPage(length);
    const at = this.tail;
    this.tail = at + length;
    return at;
  }

  /** The number of the slab with the last page. */
  protected get lastSlab(): number {
    return this.lastPage >>> slabBlocksShift;
  }

  /** Removes the entry at this position if it is the last one. Returns false otherwise. */
  protected retract(slab: number, at: number, length: number): boolean {
    if (this.tail !== at + length || this.lastSlab !== slab) return false;
    this.tail = at;
    return true;
  }

  protected get pages(): PageChain {
    return { first: this.firstPage, end: this.mark };
  }

  /** Hands the pages to the caller, who must release them. */
  protected takePages(): PageChain {
    const { pages } = this;
    this.firstPage = this.lastPage = -1;
    this.tail = this.tailEnd = this.pageBytes = 0;
    return pages;
  }

  /** Calls back for every entry in order. */
  protected forEachIn(
    { first, end: mark }: PageChain,
    visit: (bytes: Latin1Buffer, at: number) => void,
  ): void {
    for (let page = first; page !== -1; page = this.next(page)) {
      const bytes = this.arena.bytes[page >>> slabBlocksShift] as Latin1Buffer;
      const end = page === mark.page ? mark.offset : this.end(page);
      for (let at = blockOffset(page) + headerBytes; at < end; at = entryEnd(bytes, at)) {
        if (((bytes[at] as number) & tombstoneFlag) === 0) visit(bytes, at);
      }
    }
  }

  /** The position of the next entry if there is room. */
  protected get mark(): PageMark {
    return { page: this.lastPage, offset: this.tail };
  }

  /** Calls back for runs of adjacent entries, up to a position. */
  protected forEachRun(
    { page: lastPage, offset }: PageMark,
    visit: (bytes: Latin1Buffer, from: number, to: number) => void,
  ): void {
    if (lastPage === -1) return;
    for (let page = this.firstPage; page !== -1; page = this.next(page)) {
      const bytes = this.arena.bytes[page >>> slabBlocksShift] as Latin1Buffer;
      const end = page === lastPage ? offset : this.end(page);
      let from = blockOffset(page) + headerBytes;
      for (let at = from; at < end;) {
        const next = entryEnd(bytes, at);
        if (((bytes[at] as number) & tombstoneFlag) !== 0) {
          if (from < at) visit(bytes, from, at);
          from = next;
        }
        at = next;
      }
      if (from < end) visit(bytes, from, end);
      if (page === lastPage) return;
    }
  }

  protected releasePages({ first }: PageChain): void {
    let page = first;
    while (page !== -1) {
      const next = this.next(page);
      const bytes = this.arena.bytes[page >>> slabBlocksShift] as Latin1Buffer;
      this.arena.release(page, bytes[blockOffset(page) + classAt] as number);
      page = next;
    }
  }

  private addPage(length: number): void {
    const { arena } = this;
    const several = entriesPerPage * length;
    const share = Math.max(Math.min(several, smallPageBytes), this.pageBytes >> pageShareShift);
    const wanted = this.firstPage === -1 ? 0 : Math.min(share, Math.max(several, pageBytesMax));
    const sizeClass = sizeClassFor(Math.max(wanted, headerBytes + length));
    const page = arena.allocate(sizeClass);
    const start = blockOffset(page);
    const bytes = arena.bytes[page >>> slabBlocksShift] as Latin1Buffer;
    writeReference(bytes, start, -1);
    bytes[start + classAt] = sizeClass;
    if (this.lastPage === -1) this.firstPage = page;
    else this.close(page);
    this.lastPage = page;
    this.tail = start + headerBytes;
    this.tailEnd = start + blockBytes(sizeClass);
    this.pageBytes += blockBytes(sizeClass);
  }

  /** Records in the last page where it ends and which page follows. */
  private close(next: number): void {
    const bytes = this.arena.bytes[this.lastSlab] as Latin1Buffer;
    const start = blockOffset(this.lastPage);
    writeReference(bytes, start, next);
    const used = this.tail - start;
    bytes[start + usedAt] = used;
    bytes[start + usedAt + 1] = used >> 8;
  }

  private next(page: number): number {
    const bytes = this.arena.bytes[page >>> slabBlocksShift] as Latin1Buffer;
    return readReference(bytes, blockOffset(page));
  }

  private end(page: number): number {
    if (page === this.lastPage) return this.tail;
    const bytes = this.arena.bytes[page >>> slabBlocksShift] as Latin1Buffer;
    const start = blockOffset(page);
    return (
      start + ((bytes[start + usedAt] as number) | ((bytes[start + usedAt + 1] as number) << 8))
    );
  }
}
