import type { Collection } from '../value.ts';

/** What an entry may store on the heap: a long key, a long string, a collection. */
export type HeapValue = string | Collection;

/** log2 of the chunk size. Growing by chunks keeps `add` O(1) without copying. */
const chunkShift = 10;
const chunkMask = (1 << chunkShift) - 1;

/** Values on the JavaScript heap, addressed by numbers that entries store. */
export class HeapValues {
  /** A free position holds the number of the next free one, or -1 at the end. */
  private readonly chunks: (HeapValue | number)[][] = [];
  private length = 0;
  private size = 0;
  private firstFree = -1;

  /** Returns the number of the new value. */
  add(value: HeapValue): number {
    const reference = this.firstFree;
    this.size++;
    if (reference === -1) return this.append(value);
    this.firstFree = this.chunkOf(reference)[reference & chunkMask] as number;
    this.set(reference, value);
    return reference;
  }

  get(reference: number): HeapValue {
    return this.chunkOf(reference)[reference & chunkMask] as HeapValue;
  }

  private set(reference: number, value: HeapValue): void {
    this.chunkOf(reference)[reference & chunkMask] = value;
  }

  remove(reference: number): void {
    this.chunkOf(reference)[reference & chunkMask] = this.firstFree;
    this.firstFree = reference;
    // A burst of open collections must not leave its room behind.
    if (--this.size > 0 || this.chunks.length === 1) return;
    this.chunks.length = this.length = 0;
    this.firstFree = -1;
  }

  private append(value: HeapValue): number {
    const reference = this.length++;
    if ((reference & chunkMask) === 0) this.chunks.push([value]);
    else this.chunkOf(reference).push(value);
    return reference;
  }

  private chunkOf(reference: number): (HeapValue | number)[] {
    return this.chunks[reference >>> chunkShift] as (HeapValue | number)[];
  }
}
