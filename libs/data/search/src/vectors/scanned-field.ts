import type { Steps } from '@kiwi/keyspace';
import type { Vector } from '../documents/document.ts';
import { writeRow } from './byte-copy.ts';
import { decodeCentre, isOffCentre, meanOf, vectorsForCentre } from './centre.ts';
import { inPrecisionOf } from './distance.ts';
import type { VectorShape } from './distance.ts';
import { Effort, heapWork } from './effort.ts';
import { VectorDecoder } from './elements.ts';
import { Heap } from './heap.ts';
import { dimensionsPerRound } from './kernels.ts';
import { Rows } from './rows.ts';
import { Layout, segmentSizes } from './segment.ts';
import type { SegmentSizes } from './segment.ts';
import { Sketcher } from './sketcher.ts';
import type { Neighbour, VectorField, VectorQuery } from './vector-field.ts';
import { VectorSearch } from './vector-search.ts';

/** Fewer bits say too little about a vector, and the exact scan of so few bytes is fast. */
const dimensionsForBits = 64;

class ScannedField implements VectorField {
  readonly #shape: VectorShape;
  readonly #rows: Rows;
  readonly #decoder: VectorDecoder;
  #centre: string | null = null;
  #sketcher: Sketcher | null = null;
  /** The rows below this one may still lack their bits for the centre. */
  #unsketched = 0;
  /** The vectors that have come or gone since the centre was last known to fit. */
  #changes = 0;
  #isReleased = false;

  constructor(shape: VectorShape, sizes: SegmentSizes) {
    const width = Math.ceil(shape.dimensions / dimensionsPerRound) * dimensionsPerRound;
    const hasBits = shape.algorithm !== 'FLAT' && shape.dimensions >= dimensionsForBits;
    this.#shape = shape;
    this.#rows = new Rows(new Layout(width, hasBits, sizes));
    this.#decoder = new VectorDecoder(shape.elementType, shape.dimensions);
  }

  get size(): number {
    return this.#rows.size;
  }

  get bytes(): number {
    // The decoder has up to 16 bytes for each dimension, and so has a sketcher.
    return this.#rows.bytes + this.#rows.layout.width * (this.#sketcher === null ? 16 : 32);
  }

  get wantsCentre(): boolean {
    return (
      this.#centre === null && this.#rows.layout.blockBytes > 0 && this.size >= vectorsForCentre
    );
  }

  /** A sample and new bits cost only a few rows for each change, whatever the size. */
  get mayHaveMoved(): boolean {
    const { size } = this;
    return this.#centre !== null && size >= vectorsForCentre && 5 * this.#changes >= size;
  }

  add(document: number, vectors: readonly Vector[]): void {
    this.#changes += vectors.length;
    for (const original of vectors) {
      const vector = this.#decoder.decode(original);
      const row = this.#rows.append(document);
      const segment = this.#rows.segmentOf(row);
      writeRow(segment, row, vector, this.#shape.metric);
      this.#sketcher?.sketchRow(segment, row);
    }
  }

  remove(document: number): void {
    const { size } = this;
    this.#rows.remove(document);
    this.#changes += size - this.size;
    this.#unsketched = Math.min(this.#unsketched, this.size);
  }

  *nearest(query: VectorQuery, count: number): Steps<Neighbour[]> {
    if (count === 0) return [];
    for (;;) {
      const search = new VectorSearch(this.#shape, this.#rows, this.#decoder, query);
      const sketcher = this.#sketcher;
      if (sketcher === null || !search.gainsFromBits(count)) {
        return this.#complete(yield* search.exactly({ count, radius: Infinity }));
      }
      if (this.#unsketched > 0) yield* this.#sketchRest();
      const found = yield* search.byBits(sketcher, count);
      // Another centre has changed the bits under the scan.
      if (sketcher === this.#sketcher) return this.#complete(found);
    }
  }

  *within(query: VectorQuery, radius: number): Steps<Neighbour[]> {
    const goal = { count: Infinity, radius: inPrecisionOf(this.#shape, radius) };
    const found = yield* new VectorSearch(this.#shape, this.#rows, this.#decoder, query).exactly(
      goal,
    );
    const byNumber = new Heap();
    const effort = new Effort();
    for (const [at, { document }] of found.entries()) {
      byNumber.push(document, at);
      if (effort.isStepOver(heapWork)) yield;
    }
    const sorted: Neighbour[] = [];
    while (byNumber.size > 0) {
      sorted.push(found[byNumber.pop()] as Neighbour);
      if (effort.isStepOver(heapWork)) yield;
    }
    return this.#complete(sorted);
  }

  *hasMoved(): Steps<boolean> {
    const { dimensions } = this.#shape;
    const changes = this.#changes;
    // An unusable centre counts as the origin.
    const centre = decodeCentre(this.#centre ?? '', dimensions, dimensions);
    if (yield* isOffCentre(this.#rows, centre ?? new Float64Array(dimensions))) return true;
    this.#changes -= changes;
    return false;
  }

  proposeCentre(): Steps<string> {
    return meanOf(this.#rows, this.#shape.dimensions);
  }

  *setCentre(centre: string): Steps {
    const { width, blockBytes } = this.#rows.layout;
    if (centre !== this.#centre) {
      // Without a usable centre, the scan stays exact.
      const numbers = blockBytes > 0 ? decodeCentre(centre, this.#shape.dimensions, width) : null;
      this.#centre = centre;
      this.#sketcher = numbers === null ? null : new Sketcher(numbers, this.#shape.metric);
      this.#unsketched = numbers === null ? 0 : this.size;
    }
    yield* this.#sketchRest();
  }

  release(): void {
    this.#rows.clear();
    this.#unsketched = 0;
    this.#isReleased = true;
  }

  /** A scan ends early if its rows go, and must not pass that off as a result. */
  #complete(found: Neighbour[]): Neighbour[] {
    if (this.#isReleased) throw new Error('a vector field was released during a query');
    return found;
  }

  *#sketchRest(): Steps {
    const effort = new Effort();
    while (this.#unsketched > 0) {
      const row = --this.#unsketched;
      this.#sketcher?.sketchRow(this.#rows.segmentOf(row), row);
      if (effort.isStepOver(500 + 5 * this.#rows.layout.width)) yield;
    }
  }
}

export function createVectorField(shape: VectorShape, sizes = segmentSizes): VectorField {
  return new ScannedField(shape, sizes);
}
