import type { Entries } from './entries.ts';
import { deadlineOffset, longKey, positionOffset, prefixBytes } from './entry.ts';

const pageShift = 12;
const pageSize = 1 << pageShift;
const pageMask = pageSize - 1;
/**
 * The first deadlines of four children share a cache line, and the heap has half as many levels.
 */
const children = 4;

/** 4,096 positions of the heap. */
class Page {
  /** Unix milliseconds. */
  readonly firstDeadlines = new Float64Array(pageSize);
  readonly slabs = new Uint16Array(pageSize);
  readonly offsets = new Int32Array(pageSize);
}

/**
 * The entries that have a first deadline, as a heap in the order (first deadline, keys before
 * fields, key).
 *
 * Each entry holds its position in the heap, so changing and removing take O(log n) and leave
 * nothing behind. The heap takes 14 bytes per entry, in typed arrays. They are split into pages,
 * because growing one large array takes 200 ms at four million deadlines.
 */
export class ExpiryIndex {
  size = 0;
  private readonly entries: Entries;
  private readonly pages: Page[] = [];
  /** It lasts until a deadline changes, because each entry of the sample is a cache miss. */
  private average: number | null = null;

  constructor(entries: Entries) {
    this.entries = entries;
  }

  /** The earliest deadline; Infinity if there is none. */
  get soonestDeadline(): number {
    return this.size === 0 ? Infinity : this.firstDeadlineAt(0);
  }

  /** Adds an entry, whose deadline must be written already. */
  add(slab: number, at: number, firstDeadlineMs: number): void {
    if (this.size >> pageShift === this.pages.length) this.pages.push(new Page());
    this.sift(this.size++, firstDeadlineMs, slab, at);
  }

  /** Call it after the deadline of the entry was written. */
  change(slab: number, at: number, firstDeadlineMs: number): void {
    this.sift(this.positionOf(slab, at), firstDeadlineMs, slab, at);
  }

  remove(slab: number, at: number): void {
    const position = this.positionOf(slab, at);
    const last = --this.size;
    this.average = null;
    if (position < last) {
      // The last entry nearly always belongs at the bottom again, so its way down is not compared.
      const leaf = this.sinkToLeaf(position);
      this.sift(leaf, this.firstDeadlineAt(last), this.slabAt(last), this.offsetAt(last));
    }
    // One spare page stays, so that a size near a boundary allocates nothing.
    if ((last >> pageShift) + 2 < this.pages.length) this.pages.pop();
  }

  /** Call it after an entry was copied to this location. */
  moved(slab: number, at: number): void {
    const position = this.positionOf(slab, at);
    this.place(position, this.firstDeadlineAt(position), slab, at);
  }

  firstDeadlineOf(slab: number, at: number): number {
    return this.firstDeadlineAt(this.positionOf(slab, at));
  }

  /** The key at a position below `size`. The first one has the earliest deadline. */
  keyAt(position: number): string {
    return this.entries.keyAt(this.slabAt(position), this.offsetAt(position));
  }

  /** The deadline of that key; Infinity if only its fields have one. */
  deadlineAt(position: number): number {
    return this.entries.deadlineAt(this.slabAt(position), this.offsetAt(position));
  }

  /** The average of a thousand deadlines spread over the heap; null if there are none. */
  averageDeadline(): number | null {
    return (this.average ??= this.sampledAverage());
  }

  private sampledAverage(): number | null {
    const step = Math.ceil(this.size / 1000);
    let sum = 0;
    let count = 0;
    for (let position = 0; position < this.size; position += step) {
      const deadlineMs = this.deadlineAt(position);
      if (deadlineMs === Infinity) continue;
      sum += deadlineMs;
      count++;
    }
    return count === 0 ? null : sum / count;
  }

  /** Puts an entry where it belongs, starting from a free position. */
  private sift(from: number, firstDeadlineMs: number, slab: number, at: number): void {
    this.average = null;
    let position = from;
    while (position > 0) {
      const parent = ((position - 1) / children) | 0;
      if (!this.isBefore(firstDeadlineMs, slab, at, parent)) break;
      this.shift(parent, position);
      position = parent;
    }
    while (position >= from && children * position + 1 < this.size) {
      const child = this.firstChild(position);
      if (this.isBefore(firstDeadlineMs, slab, at, child)) break;
      this.shift(child, position);
      position = child;
    }
    this.place(position, firstDeadlineMs, slab, at);
  }

  /** Fills a free position with its first child, and so on. Returns the leaf that is free then. */
  private sinkToLeaf(from: number): number {
    let position = from;
    while (children * position + 1 < this.size) {
      const child = this.firstChild(position);
      this.shift(child, position);
      position = child;
    }
    return position;
  }

  private firstChild(parent: number): number {
    let first = children * parent + 1;
    let firstMs = this.firstDeadlineAt(first);
    const end = Math.min(first + children, this.size);
    for (let child = first + 1; child < end; child++) {
      const childMs = this.firstDeadlineAt(child);
      if (childMs > firstMs) continue;
      if (
        childMs === firstMs &&
        !this.isBefore(childMs, this.slabAt(child), this.offsetAt(child), first)
      )
        continue;
      first = child;
      firstMs = childMs;
    }
    return first;
  }

  private isBefore(firstDeadlineMs: number, slab: number, at: number, position: number): boolean {
    const otherMs = this.firstDeadlineAt(position);
    if (firstDeadlineMs !== otherMs) return firstDeadlineMs < otherMs;
    return isBeforeInTie(
      this.entries,
      firstDeadlineMs,
      slab,
      at,
      this.slabAt(position),
      this.offsetAt(position),
    );
  }

  private shift(from: number, to: number): void {
    this.place(to, this.firstDeadlineAt(from), this.slabAt(from), this.offsetAt(from));
  }

  private place(position: number, firstDeadlineMs: number, slab: number, at: number): void {
    const page = this.pages[position >> pageShift] as Page;
    page.firstDeadlines[position & pageMask] = firstDeadlineMs;
    page.slabs[position & pageMask] = slab;
    page.offsets[position & pageMask] = at;
    (this.entries.views[slab] as DataView).setInt32(at + positionOffset, position, true);
  }

  private positionOf(slab: number, at: number): number {
    return (this.entries.views[slab] as DataView).getInt32(at + positionOffset, true);
  }

  private firstDeadlineAt(position: number): number {
    return (this.pages[position >> pageShift] as Page).firstDeadlines[
      position & pageMask
    ] as number;
  }

  private slabAt(position: number): number {
    return (this.pages[position >> pageShift] as Page).slabs[position & pageMask] as number;
  }

  private offsetAt(position: number): number {
    return (this.pages[position >> pageShift] as Page).offsets[position & pageMask] as number;
  }
}

function isBeforeInTie(
  entries: Entries,
  firstDeadlineMs: number,
  slab: number,
  at: number,
  otherSlab: number,
  otherAt: number,
): boolean {
  const one = entries.views[slab] as DataView;
  const other = entries.views[otherSlab] as DataView;
  const isKey = one.getFloat64(at + deadlineOffset, true) === firstDeadlineMs;
  if (isKey !== (other.getFloat64(otherAt + deadlineOffset, true) === firstDeadlineMs))
    return isKey;
  const length = one.getUint8(at + 1);
  const otherLength = other.getUint8(otherAt + 1);
  if (length === longKey || otherLength === longKey) {
    return entries.keyAt(slab, at) < entries.keyAt(otherSlab, otherAt);
  }
  const from = at + prefixBytes(one.getUint8(at));
  const otherFrom = otherAt + prefixBytes(other.getUint8(otherAt));
  const shared = Math.min(length, otherLength);
  let i = 0;
  for (; i + 4 <= shared; i += 4) {
    const word = one.getUint32(from + i);
    const otherWord = other.getUint32(otherFrom + i);
    if (word !== otherWord) return word < otherWord;
  }
  for (; i < shared; i++) {
    const difference = one.getUint8(from + i) - other.getUint8(otherFrom + i);
    if (difference !== 0) return difference < 0;
  }
  return length < otherLength;
}
