import { bufferBytes } from '@kiwi/datatypes';

const firstLength = 256;

/** Most queries need no more sets at a time. */
export const spareSetsMax = 3;

/**
 * The documents that a query has found, in the order of their addition, each with a number such as
 * its score. Every operation takes constant time, however large the index is.
 */
export class DocumentSet {
  size = 0;
  /** The members, up to `size`. An addition may replace the array. */
  documents = new Int32Array(firstLength);
  /** The number of each member, which begins as 0. */
  values = new Float64Array(firstLength);
  /** By document: its index in the two lists plus 1, or 0. */
  private readonly places: Int32Array;

  constructor(end: number) {
    this.places = new Int32Array(end);
  }

  /** Members must be below this number. */
  get end(): number {
    return this.places.length;
  }

  get bytes(): number {
    return 2 * bufferBytes(6 * this.documents.length) + bufferBytes(this.places.byteLength);
  }

  has(document: number): boolean {
    return document < this.places.length && this.places[document] !== 0;
  }

  /** The index of a document below `end` in the lists, or -1. */
  placeOf(document: number): number {
    return (this.places[document] as number) - 1;
  }

  /** Returns the document's index in the lists, whether it is new or not. */
  add(document: number): number {
    const place = this.places[document] as number;
    if (place !== 0) return place - 1;
    if (this.size === this.documents.length) this.grow();
    this.documents[this.size] = document;
    this.values[this.size] = 0;
    this.places[document] = this.size + 1;
    return this.size++;
  }

  clear(): void {
    const { documents, places, size } = this;
    if (size > places.length >>> 4) places.fill(0);
    else for (let i = 0; i < size; i++) places[documents[i] as number] = 0;
    this.size = 0;
  }

  private grow(): void {
    const { documents, values } = this;
    // The last step is a long one, because a copy of a nearly full list would be a pause.
    const length = 16 * this.size < this.end ? 4 * this.size : this.end;
    this.documents = new Int32Array(length);
    this.documents.set(documents);
    this.values = new Float64Array(length);
    this.values.set(values);
  }
}

/** Keeps a few empty sets, because large allocations make V8 collect all its garbage. */
export class SpareSets {
  private sets: DocumentSet[] = [];

  get bytes(): number {
    return this.sets.reduce((sum, set) => sum + set.bytes, 0);
  }

  /** An empty set for documents below `end`. A query that fails need not give it back. */
  take(end: number): DocumentSet {
    const set = this.sets.pop();
    return set !== undefined && set.end >= end ? set : new DocumentSet(end + (end >>> 3) + 16);
  }

  giveBack(set: DocumentSet): void {
    if (this.sets.length === spareSetsMax) return;
    set.clear();
    this.sets.push(set);
  }

  clear(): void {
    this.sets = [];
  }
}
