import type { Steps } from '@kiwi/keyspace';
import { Limit } from '../tables/limit.ts';
import { BitScan } from './bit-scan.ts';
import { ByteScan } from './byte-scan.ts';
import { distanceBetween } from './distance.ts';
import type { VectorShape } from './distance.ts';
import { Effort, heapWork } from './effort.ts';
import type { VectorDecoder } from './elements.ts';
import { Heap } from './heap.ts';
import { Marks } from './marks.ts';
import type { Rows } from './rows.ts';
import { Shortlist } from './shortlist.ts';
import type { Goal } from './shortlist.ts';
import type { Sketcher } from './sketcher.ts';
import type { Neighbour, VectorQuery } from './vector-field.ts';

/** How many documents the bits choose at first, for a query that wants `count`. */
const candidatesFor = (count: number): number => Math.max(200, 20 * count);

/** The most documents whose originals come from disk together. */
const prefetchedMax = 64;

const rankOf = (distance: number): number => (Number.isNaN(distance) ? Infinity : distance);

/** One query. It goes from the bits to the 8-bit copies, and from those to the originals. */
export class VectorSearch {
  readonly #shape: VectorShape;
  readonly #rows: Rows;
  readonly #query: VectorQuery;
  readonly #decoder: VectorDecoder;
  readonly #vector: Float64Array;
  readonly #effort = new Effort();
  readonly #bytes: ByteScan;

  constructor(shape: VectorShape, rows: Rows, decoder: VectorDecoder, query: VectorQuery) {
    this.#shape = shape;
    this.#rows = rows;
    this.#query = query;
    this.#decoder = decoder;
    this.#vector = decoder.decode(query.vector).slice();
    this.#bytes = new ByteScan(rows, shape.metric, this.#vector, query.filter, this.#effort);
  }

  /** Whether the bits are faster than the copies. Replies depend on it, so only content decides. */
  gainsFromBits(count: number): boolean {
    const { size, among } = this.#query.filter;
    return this.#bytes.scale > 0 && size > 10 * candidatesFor(count) + among / 20;
  }

  *exactly(goal: Goal): Steps<Neighbour[]> {
    const shortlist = new Shortlist(goal, this.#rows.documentLimit, this.#effort);
    yield* this.#bytes.ofFilter(shortlist);
    return yield* this.#measure(shortlist, goal);
  }

  /**
   * The first candidates usually hold all whose estimate is within the distance of the last result.
   * Where the bits tell vectors apart less well, a second scan finds the rest of those.
   */
  *byBits(sketcher: Sketcher, count: number): Steps<Neighbour[]> {
    const query = sketcher.sketchQuery(this.#bytes.integers, this.#bytes.scale);
    const scan = new BitScan(this.#rows, query, this.#query.filter, this.#effort);
    const first = yield* scan.candidates({ count: candidatesFor(count), radius: Infinity });
    const found = yield* this.#nearestOf(first.documents, count);
    const radius = rankOf(found.at(-1)?.distance ?? -Infinity);
    if (radius <= first.cut) return found;
    const second = yield* scan.candidates({ count: Infinity, radius });
    return yield* this.#nearestOf(second.documents.concat(first.documents), count);
  }

  *#nearestOf(documents: readonly number[], count: number): Steps<Neighbour[]> {
    const goal = { count, radius: Infinity };
    const shortlist = new Shortlist(goal, this.#rows.documentLimit, this.#effort);
    yield* this.#bytes.ofDocuments(documents, shortlist);
    return yield* this.#measure(shortlist, goal);
  }

  /** Loads originals, the most promising first, until no other can reach the goal. */
  *#measure(shortlist: Shortlist, goal: Goal): Steps<Neighbour[]> {
    const ranked = yield* shortlist.ranked();
    const loaded = new Marks(this.#rows.documentLimit);
    const limit = new Limit(goal.count, goal.radius);
    const measured = new Heap();
    const unordered: number[] = [];
    const { prefetch } = this.#query;
    while (ranked.size > 0 && ranked.topKey <= limit.value) {
      const batch: number[] = [];
      const length = prefetch === undefined ? 1 : prefetchedMax;
      while (batch.length < length && ranked.size > 0 && ranked.topKey <= limit.value) {
        const document = ranked.pop();
        if (loaded.add(document)) batch.push(document);
        if (this.#effort.isStepOver(heapWork)) yield;
      }
      if (prefetch !== undefined) yield* prefetch(batch);
      for (const document of batch) {
        const distance = this.#distanceOf(document);
        limit.note(rankOf(distance));
        if (distance <= limit.value) measured.push(distance, document);
        else if (Number.isNaN(distance)) unordered.push(document);
        if (this.#effort.isStepOver(heapWork)) yield;
      }
    }
    const found: Neighbour[] = [];
    while (measured.size > 0 && measured.topKey <= limit.value) {
      const distance = measured.topKey;
      found.push({ document: measured.pop(), distance });
      if (this.#effort.isStepOver(heapWork)) yield;
    }
    // A distance of NaN lies in no range, and comes after all others.
    if (goal.count === Infinity || found.length >= goal.count) return found;
    return found.concat(unordered.map((document) => ({ document, distance: NaN })));
  }

  #distanceOf(document: number): number {
    let nearest = Infinity;
    for (const original of this.#query.load(document)) {
      const vector = this.#decoder.decode(original);
      nearest = Math.min(nearest, distanceBetween(this.#shape, vector, this.#vector));
      this.#effort.add(2000 + 6 * vector.length);
    }
    return nearest;
  }
}
