import type { Steps } from '@kiwi/keyspace';
import type { DistanceMetric } from '../definition/index-definition.ts';
import { copyOf, largestOfQuery } from './byte-copy.ts';
import type { ByteCopy } from './byte-copy.ts';
import type { Effort } from './effort.ts';
import type { Rows } from './rows.ts';
import {
  errorWord,
  listAt,
  normWord,
  productsAt,
  queryAt,
  rowsPerCall,
  scaleWord,
} from './segment.ts';
import type { Segment } from './segment.ts';
import type { Shortlist } from './shortlist.ts';
import type { VectorFilter } from './vector-field.ts';

/** More than the relative error of two floats, such as a squared norm or a rounded distance. */
const rounding = 2.5e-7;

/** Compares a query with the 8-bit copies, and offers bounds that hold for the true distances. */
export class ByteScan {
  readonly #rows: Rows;
  readonly #metric: DistanceMetric;
  readonly #effort: Effort;
  readonly #integers: Int8Array;
  readonly #query: ByteCopy;
  readonly #filter: VectorFilter;
  /** The rows in the list of `#segment`, which wait for the next call of the kernel. */
  #waitingCount = 0;
  #segment: Segment | null = null;

  constructor(
    rows: Rows,
    metric: DistanceMetric,
    vector: Float64Array,
    filter: VectorFilter,
    work: Float64Array,
    effort: Effort,
  ) {
    const { width } = rows.layout;
    const integers = new Int16Array(width);
    this.#rows = rows;
    this.#metric = metric;
    this.#filter = filter;
    this.#effort = effort;
    this.#query = copyOf(vector, metric, work, integers, largestOfQuery(width));
    this.#integers = new Int8Array(integers.buffer);
  }

  /** Whether the query has a direction and a magnitude that floats can hold. */
  get isOrdinary(): boolean {
    return this.#query.scale > 0;
  }

  *ofFilter(shortlist: Shortlist): Steps {
    const filter = this.#filter;
    const rows = this.#rows;
    if (filter.size < rows.size / 10) return yield* this.ofDocuments(filter.list(), shortlist);
    for (let end = rows.size; end > 0;) {
      const start = this.#scanBefore(end, shortlist);
      if (this.#effort.isStepOver(5 * rowsPerCall)) yield;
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
    // Such a filter is cheaper to ask only about the rows that turn out to be near.
    const isBroad = filter.size > 0.8 * rows.size;
    const segment = rows.segmentOf(end - 1);
    const { words } = segment;
    const { rowBytes } = segment.layout;
    const start = Math.max(segment.first, end - rowsPerCall);
    let count = 0;
    for (let row = start, address = segment.rowAt(start); row < end; row++, address += rowBytes) {
      if (isBroad || filter.has(rows.documentOf(row))) words[(listAt >> 2) + count++] = address;
    }
    if (count > 0) this.#compare(segment, count, shortlist);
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
    if (this.#segment !== null) this.#compare(this.#segment, this.#waitingCount, shortlist);
    this.#segment = null;
    this.#waitingCount = 0;
  }

  #compare(segment: Segment, count: number, shortlist: Shortlist): void {
    const { width } = segment.layout;
    segment.present(this.#integers);
    segment.kernels.multiply(listAt, listAt + 4 * count, productsAt, queryAt, width);
    this.#effort.add(count * (10 + (width >> 3)));
    if (this.#metric === 'IP') this.#offerProducts(segment, count, shortlist);
    else this.#offerDifferences(segment, count, shortlist);
  }

  #offer(segment: Segment, at: number, shortlist: Shortlist, lower: number, upper: number): void {
    const row = segment.rowOf(segment.words[(listAt >> 2) + at] as number);
    const document = this.#rows.documentOf(row);
    if (this.#filter.has(document)) shortlist.offer(document, lower, upper);
  }

  /** By Cauchy and Schwarz, the product is off by at most each error times the other length. */
  #offerProducts(segment: Segment, count: number, shortlist: Shortlist): void {
    const { words, floats, layout } = segment;
    const query = this.#query;
    const reach = (query.norm + query.error) * (1 + 2 * rounding);
    for (let at = 0; at < count; at++) {
      const word = ((words[(listAt >> 2) + at] as number) + layout.width) >> 2;
      const scale = (floats[word + scaleWord] as number) * query.scale;
      const norm = floats[word + normWord] as number;
      const distance = 1 - scale * (words[(productsAt >> 2) + at] as number);
      const margin =
        (norm + (floats[word + errorWord] as number)) * reach - norm * query.norm + rounding;
      if (distance - margin > shortlist.limit.value) continue;
      this.#offer(segment, at, shortlist, distance - margin, distance + margin);
    }
  }

  /** By the triangle inequality, the length of the difference is off by at most both errors. */
  #offerDifferences(segment: Segment, count: number, shortlist: Shortlist): void {
    const { words, floats, layout } = segment;
    const { scale: queryScale, norm: queryNorm, error: queryError } = this.#query;
    const { width } = layout;
    const isCosine = this.#metric === 'COSINE';
    const share = isCosine ? 0.5 : 1;
    // What a cosine loses by cancellation, or a float by underflow.
    const lost = isCosine ? 1e-10 : 1e-44;
    // The longest difference within the limit. It spares most rows their square roots.
    const longest = Math.sqrt(((shortlist.limit.value + lost) / share) * (1 + 2 * rounding));
    for (let at = 0; at < count; at++) {
      const word = ((words[(listAt >> 2) + at] as number) + width) >> 2;
      const scale = (floats[word + scaleWord] as number) * queryScale;
      const norm = floats[word + normWord] as number;
      const error = (floats[word + errorWord] as number) + queryError;
      const squares = norm * norm + queryNorm * queryNorm;
      const squared = squares - 2 * scale * (words[(productsAt >> 2) + at] as number);
      const least = squared - rounding * squares;
      if (least > (longest + error) * (longest + error)) continue;
      const near = least > error * error ? Math.sqrt(least) - error : 0;
      const far = Math.sqrt(squared + rounding * squares) + error;
      const lower = near * near * share * (1 - rounding) - lost;
      const upper = far * far * share * (1 + rounding) + lost;
      this.#offer(segment, at, shortlist, lower, upper);
    }
  }
}
