import { copyBytes } from '../records/bytes.ts';
import type { Cursor, Step } from '../records/merger.ts';
import { beforeAll, compare, RecordView } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import { OrderedIndex } from './ordered-index.ts';
import { RecordHeap, tombstone } from './record-heap.ts';
import type { MemtableMemory } from './record-heap.ts';

/** Offsets within a page must fit into 31 bits. */
const recordBytesMax = 1.5 * 2 ** 30;
/** A smaller record takes little more than what replaces it, so it is not worth a note. */
const hiddenBytesMin = 64;

/** The changed records and tombstones of a section, in order. */
export class Memtable {
  /** The size of the older records that these ones hide. */
  hiddenBytes = 0;
  readonly #heap: RecordHeap;
  readonly #index: OrderedIndex;
  /** The place and the size of older records that these ones hide, in turn. */
  #hidden: number[] = [];

  constructor(memory: MemtableMemory) {
    this.#heap = new RecordHeap(memory);
    this.#index = new OrderedIndex(this.#heap, memory);
  }

  get isEmpty(): boolean {
    return this.#index.leaves === 0;
  }

  /** Visits the older records that these ones hide. */
  forEachHidden(visit: (place: number, bytes: number) => void): void {
    const hidden = this.#hidden;
    for (let i = 0; i < hidden.length; i += 2) visit(hidden[i] as number, hidden[i + 1] as number);
  }

  /** Points the view at the record or tombstone, if there is one. */
  find(target: Position, view: RecordView): boolean {
    const index = this.#index;
    if (!index.mayHave(target.place) || !index.seek(target)) return false;
    view.place = index.placeAt(index.rank, index.slot);
    this.#heap.show(index.addressAt(index.rank, index.slot), view);
    return true;
  }

  /** Points the view at the room for the value. */
  put(target: Position, length: number, view: RecordView, formerBytes = 0): void {
    if (length >>> 0 !== length || target.keyLength + length > recordBytesMax) {
      throw new RangeError(`A record cannot have a value of ${length} bytes.`);
    }
    this.#heap.show(this.#write(target, length, formerBytes), view);
  }

  delete(target: Position, formerBytes = 0): void {
    this.#write(target, tombstone, formerBytes);
  }

  /** Applies all changes of a newer memtable. */
  absorb(newer: Memtable): void {
    const view = new RecordView();
    this.#hidden = this.#hidden.concat(newer.#hidden);
    this.hiddenBytes += newer.hiddenBytes;
    const cursor = newer.cursor(beforeAll, null);
    const { record } = cursor;
    while (cursor.next() === 'record') {
      if (record.isTombstone) {
        this.delete(record);
        continue;
      }
      this.put(record, record.to - record.from, view);
      copyBytes(record.bytes, record.from, record.to, view.bytes, view.from);
    }
  }

  /** Walks over `[from, to)`. The memtable must not change meanwhile. */
  cursor(from: Position, to: Position | null): Cursor {
    this.#index.seek(from);
    return new MemtableCursor(this.#heap, this.#index, to);
  }

  /** Empties the memtable and gives its memory back. */
  release(): void {
    this.#heap.release();
    this.#index.release();
    this.#hidden = [];
    this.hiddenBytes = 0;
  }

  /** A former record in this memtable is overwritten, so only the first write hides one. */
  #write(target: Position, length: number, formerBytes: number): number {
    if (!Number.isFinite(target.place))
      throw new RangeError('The place of a record must be finite.');
    const index = this.#index;
    if (index.seek(target)) {
      const address = this.#heap.resize(index.addressAt(index.rank, index.slot), target, length);
      index.replace(address);
      return address;
    }
    if (formerBytes >= hiddenBytesMin) {
      this.#hidden.push(target.place, formerBytes);
      this.hiddenBytes += formerBytes;
    }
    const address = this.#heap.add(target, length);
    // The sum turns -0 into 0, as a page would.
    index.insert(target.place + 0, address);
    return address;
  }
}

class MemtableCursor implements Cursor {
  readonly record = new RecordView();
  /** Without a use, V8 would remove the reads that warm a leaf. */
  seen = 0;
  readonly #heap: RecordHeap;
  readonly #index: OrderedIndex;
  readonly #to: Position | null;
  #rank: number;
  #slot: number;

  constructor(heap: RecordHeap, index: OrderedIndex, to: Position | null) {
    this.#heap = heap;
    this.#index = index;
    this.#to = to;
    this.#rank = index.rank;
    this.#slot = index.slot;
  }

  next(): Step {
    const index = this.#index;
    if (this.#slot === index.countOf(this.#rank)) {
      this.#rank++;
      this.#slot = 0;
      if (this.#rank < index.leaves) this.#warmLeaf();
    }
    if (this.#rank >= index.leaves) return 'end';
    this.record.place = index.placeAt(this.#rank, this.#slot);
    this.#heap.show(index.addressAt(this.#rank, this.#slot++), this.record);
    return this.#to !== null && compare(this.record, this.#to) >= 0 ? 'end' : 'record';
  }

  /** The records of a leaf lie anywhere, and in a tight loop their waits for memory overlap. */
  #warmLeaf(): void {
    const index = this.#index;
    let seen = 0;
    for (let slot = index.countOf(this.#rank) - 1; slot >= 0; slot--) {
      seen ^= this.#heap.warm(index.addressAt(this.#rank, slot));
    }
    this.seen = seen;
  }
}
