import type { Position } from '../records/record-view.ts';
import { PlaceFilter } from './place-filter.ts';
import type { MemtableMemory, RecordHeap } from './record-heap.ts';

const leafEntries = 64;
/** An entry is a place and an address. */
const leafNumbers = 2 * leafEntries;
const leafBytes = 8 * leafNumbers + 8 + 4 + 1;
/** Leaves are allocated in slabs, so that growth never copies more than one of them. */
const slabShift = 7;
const slabLeaves = 1 << slabShift;
/** The entries in one cache line. */
const stride = 4;
/** With so many leaves, the filter is built for four times as many. More would cause a pause. */
const filteredLeaves = [128, 512, 2048, 8192];
const filterBytesPerLeaf = 32;

/**
 * The addresses of a memtable's records in their order: a sorted directory of sorted leaves. An
 * entry is named by the rank of its leaf in the directory and its slot in that leaf.
 */
export class OrderedIndex {
  /** Where the last `seek` ended. The slot may be the one behind the leaf's last entry. */
  rank = 0;
  slot = 0;
  leaves = 0;

  readonly #heap: RecordHeap;
  readonly #memory: MemtableMemory;
  #slabs: Float64Array[] = [];
  #capacity = 0;
  #filter: PlaceFilter | null = null;
  /** By rank: the place of the leaf's first entry, the leaf's number, and its count of entries. */
  #firstPlaces = new Float64Array(0);
  #numbers = new Int32Array(0);
  #counts = new Uint8Array(0);

  constructor(heap: RecordHeap, memory: MemtableMemory) {
    this.#heap = heap;
    this.#memory = memory;
  }

  countOf(rank: number): number {
    return this.#counts[rank] as number;
  }

  placeAt(rank: number, slot: number): number {
    return this.#slabOf(rank)[this.#startOf(rank) + 2 * slot] as number;
  }

  addressAt(rank: number, slot: number): number {
    return this.#slabOf(rank)[this.#startOf(rank) + 2 * slot + 1] as number;
  }

  /** Spares most lookups of absent records a `seek`. Every new or cold key makes two of them. */
  mayHave(place: number): boolean {
    return this.#filter === null || this.#filter.mayHave(place);
  }

  /** Moves to the first entry that is not before the target, and tells whether it is the target. */
  seek(target: Position): boolean {
    if (this.leaves === 0) {
      this.rank = this.slot = 0;
      return false;
    }
    const { place } = target;
    const rank = (this.rank = this.#rankOf(target));
    const slab = this.#slabOf(rank);
    const start = this.#startOf(rank);
    let low = 0;
    let high = this.countOf(rank);
    // The leaf is seldom in the processor's cache. It fetches the lines of a linear walk in
    // parallel, and those of a binary search one after the other.
    while (low + stride <= high && (slab[start + 2 * (low + stride - 1)] as number) < place)
      low += stride;
    if (low + stride < high && (slab[start + 2 * (low + stride - 1)] as number) > place)
      high = low + stride - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = slab[start + 2 * middle] as number;
      let isBefore = other < place;
      if (other === place) {
        const order = this.#heap.compareKey(slab[start + 2 * middle + 1] as number, target);
        if (order === 0) {
          this.slot = middle;
          return true;
        }
        isBefore = order < 0;
      }
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    this.slot = low;
    return false;
  }

  /** Changes the address of the entry that `seek` has found. */
  replace(address: number): void {
    this.#slabOf(this.rank)[this.#startOf(this.rank) + 2 * this.slot + 1] = address;
  }

  /** Adds the entry that `seek` has not found. */
  insert(place: number, address: number): void {
    if (this.leaves === 0) this.#addLeaf(0);
    else if (this.countOf(this.rank) === leafEntries) this.#split();
    const { rank, slot } = this;
    const slab = this.#slabOf(rank);
    const start = this.#startOf(rank);
    const count = this.countOf(rank);
    const at = start + 2 * slot;
    if (slot < count) slab.copyWithin(at + 2, at, start + 2 * count);
    slab[at] = place;
    slab[at + 1] = address;
    this.#counts[rank] = count + 1;
    if (slot === 0) this.#firstPlaces[rank] = place;
    this.#filter?.add(place);
  }

  release(): void {
    this.#memory.count(-this.#capacity * leafBytes - (this.#filter?.bytes ?? 0));
    this.#filter = null;
    this.#slabs = [];
    this.leaves = this.#capacity = 0;
  }

  /** The last leaf that does not begin after the target, or else the first one. */
  #rankOf(target: Position): number {
    const { place } = target;
    const firstPlaces = this.#firstPlaces;
    let low = 0;
    let high = this.leaves - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      const first = firstPlaces[middle] as number;
      const isAfter =
        first === place
          ? this.#heap.compareKey(this.addressAt(middle, 0), target) > 0
          : first > place;
      if (isAfter) high = middle - 1;
      else low = middle;
    }
    return low;
  }

  #split(): void {
    const { rank, slot } = this;
    // Ascending inserts leave full leaves behind.
    const kept = slot === leafEntries && rank === this.leaves - 1 ? leafEntries : leafEntries / 2;
    this.#addLeaf(rank + 1);
    const start = this.#startOf(rank);
    const moved = this.#slabOf(rank).subarray(start + 2 * kept, start + leafNumbers);
    this.#slabOf(rank + 1).set(moved, this.#startOf(rank + 1));
    this.#counts[rank] = kept;
    this.#counts[rank + 1] = leafEntries - kept;
    this.#firstPlaces[rank + 1] = moved[0] ?? 0;
    if (slot < kept) return;
    this.rank = rank + 1;
    this.slot = slot - kept;
  }

  #addLeaf(rank: number): void {
    const { leaves } = this;
    if (leaves === this.#capacity) this.#grow();
    this.#firstPlaces.copyWithin(rank + 1, rank, leaves);
    this.#numbers.copyWithin(rank + 1, rank, leaves);
    this.#counts.copyWithin(rank + 1, rank, leaves);
    this.#numbers[rank] = leaves;
    this.#counts[rank] = 0;
    this.leaves++;
  }

  #buildFilter(): void {
    const filter = new PlaceFilter(4 * this.leaves * filterBytesPerLeaf);
    for (let rank = 0; rank < this.leaves; rank++) {
      for (let slot = 0; slot < this.countOf(rank); slot++) filter.add(this.placeAt(rank, slot));
    }
    this.#memory.count(filter.bytes - (this.#filter?.bytes ?? 0));
    this.#filter = filter;
  }

  #grow(): void {
    if (filteredLeaves.includes(this.leaves)) this.#buildFilter();
    const added = Math.min(Math.max(this.#capacity, 1), slabLeaves);
    this.#memory.count(added * leafBytes);
    const capacity = (this.#capacity += added);
    if (capacity > slabLeaves) this.#slabs.push(new Float64Array(slabLeaves * leafNumbers));
    else this.#slabs[0] = filled(new Float64Array(capacity * leafNumbers), this.#slabs[0]);
    if (capacity <= this.#numbers.length) return;
    this.#firstPlaces = filled(new Float64Array(2 * capacity), this.#firstPlaces);
    this.#numbers = filled(new Int32Array(2 * capacity), this.#numbers);
    this.#counts = filled(new Uint8Array(2 * capacity), this.#counts);
  }

  #slabOf(rank: number): Float64Array {
    return this.#slabs[(this.#numbers[rank] as number) >> slabShift] as Float64Array;
  }

  #startOf(rank: number): number {
    return ((this.#numbers[rank] as number) & (slabLeaves - 1)) * leafNumbers;
  }
}

function filled<T extends Float64Array | Int32Array | Uint8Array>(target: T, source?: T): T {
  if (source !== undefined) target.set(source);
  return target;
}
