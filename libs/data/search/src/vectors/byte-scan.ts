import type { Steps } from '@kiwi/keyspace';
import type { DistanceMetric } from '../definition/index-definition.ts';
import { boundsOf } from './bounds.ts';
import type { Bounds } from './bounds.ts';
import { copyOf, largestOfQuery } from './byte-copy.ts';
import type { Effort } from './effort.ts';
import { errorWord, farTestBytes, normWord, scaleWord } from './kernels.ts';
import type { Rows } from './rows.ts';
import { consecutiveAt, listAt, queryAt, recordsAt, rowsPerCall } from './segment.ts';
import type { Segment } from './segment.ts';
import type { Shortlist } from './shortlist.ts';
import type { VectorFilter } from './vector-field.ts';

/** Compares a query with the 8-bit copies, and offers bounds that hold for the true distances. */
export class ByteScan {
  /** The query's copy. Its scale is 0 without a direction, or with an extreme magnitude. */
  readonly integers: Int16Array;
  readonly scale: number;
  readonly #rows: Rows;
  readonly #effort: Effort;
  /** The query for the kernel. */
  readonly #query: Int8Array;
  readonly #bounds: Bounds;
  readonly #filter: VectorFilter;
  /** The rows in the list of `#segment`, which wait for the next call of the kernel. */
  #waitingCount = 0;
  #segment: Segment | null = null;

  constructor(
    rows: Rows,
    metric: DistanceMetric,
    vector: Float64Array,
    filter: VectorFilter,
    effort: Effort,
  ) {
    const { width } = rows.layout;
    this.#query = new Int8Array(farTestBytes + 2 * width);
    this.integers = new Int16Array(this.#query.buffer, farTestBytes);
    const copy = copyOf(vector, metric, this.integers, largestOfQuery(width));
    this.scale = copy.scale;
    this.#rows = rows;
    this.#filter = filter;
    this.#effort = effort;
    this.#bounds = boundsOf(metric, copy);
  }

  *ofFilter(shortlist: Shortlist): Steps {
    const filter = this.#filter;
    const rows = this.#rows;
    if (filter.size < rows.size / 5) return yield* this.ofDocuments(filter.list(), shortlist);
    for (let end = rows.size; end > 0;) {
      const start = this.#scanBefore(end, shortlist);
      if (this.#effort.isStepOver(10 * rowsPerCall)) yield;
      end = Math.min(start, rows.size);
    }
  }

  *ofDocuments(documents: ArrayLike<number>, shortlist: Shortlist): Steps {
    for (let start = 0; start < documents.length; start += rowsPerCall) {
      const end = Math.min(start + rowsPerCall, documents.length);
      this.#scanDocuments(documents, start, end, shortlist);
      // These rows lie apart, so each waits for memory.
      if (this.#effort.isStepOver(60 * rowsPerCall)) yield;
    }
  }

  /** Scans some rows before `end`, and returns the first of them. */
  #scanBefore(end: number, shortlist: Shortlist): number {
    const rows = this.#rows;
    const filter = this.#filter;
    const segment = rows.segmentOf(end - 1);
    const { words } = segment;
    const start = Math.max(segment.first, end - rowsPerCall);
    // Such a filter is cheaper to ask only about the rows that turn out to be near.
    if (filter.size > 0.8 * rows.size) {
      this.#compare(segment, consecutiveAt, end - start, segment.rowAt(start), shortlist);
      return start;
    }
    let count = 0;
    for (let row = start; row < end; row++) {
      if (filter.has(rows.documentOf(row))) words[(listAt >> 2) + count++] = segment.rowAt(row);
    }
    if (count > 0) this.#compare(segment, listAt, count, 0, shortlist);
    return start;
  }

  #scanDocuments(
    documents: ArrayLike<number>,
    start: number,
    end: number,
    shortlist: Shortlist,
  ): void {
    for (let at = start; at < end; at++) {
      const document = documents[at] as number;
      const first = this.#rows.firstRowOf(document);
      if (first >= 0) this.#add(first, shortlist);
      const further = this.#rows.furtherRowsOf(document);
      if (further !== undefined) for (const row of further) this.#add(row, shortlist);
    }
    this.#flush(shortlist);
  }

  #add(row: number, shortlist: Shortlist): void {
    let segment = this.#segment;
    const isFull = this.#waitingCount === rowsPerCall;
    if (segment === null || row < segment.first || row >= segment.end || isFull) {
      this.#flush(shortlist);
      segment = this.#segment = this.#rows.segmentOf(row);
    }
    segment.words[(listAt >> 2) + this.#waitingCount++] = segment.rowAt(row);
  }

  #flush(shortlist: Shortlist): void {
    const segment = this.#segment;
    if (segment !== null) this.#compare(segment, listAt, this.#waitingCount, 0, shortlist);
    this.#segment = null;
    this.#waitingCount = 0;
  }

  #compare(segment: Segment, list: number, count: number, base: number, shortlist: Shortlist) {
    const { words, floats, kernels } = segment;
    const { width } = segment.layout;
    const bounds = this.#bounds;
    segment.present(this.#query);
    const test = bounds.farTest(shortlist.limit.value);
    for (let at = 0; at < test.length; at++)
      segment.doubles[(queryAt >> 3) + at] = test[at] as number;
    const end = kernels.compare(list, list + 4 * count, base, recordsAt, queryAt, width);
    this.#effort.add(count * (width >> 4) + 3 * (end - recordsAt));
    for (let record = recordsAt >> 2; record < end >> 2; record += 2) {
      const address = words[record] as number;
      const word = (address + width) >> 2;
      bounds.measure(
        (floats[word + scaleWord] as number) * (words[record + 1] as number),
        floats[word + normWord] as number,
        floats[word + errorWord] as number,
      );
      if (bounds.lower > shortlist.limit.value) continue;
      const document = this.#rows.documentOf(segment.rowOf(address));
      if (this.#filter.has(document)) shortlist.offer(document, bounds.lower, bounds.upper);
    }
  }
}
