import type { DistanceMetric } from '../definition/index-definition.ts';
import { readRow } from './byte-copy.ts';
import { dot } from './distance.ts';
import { rowsPerBlock } from './kernels.ts';
import { Rotation } from './rotation.ts';
import type { Segment } from './segment.ts';

/** A query for the kernel `estimate`. A distance is its estimate plus `constant`. */
export interface SketchedQuery {
  readonly bytes: Int8Array;
  readonly constant: number;
}

/** Estimates are lowered by this many standard deviations, so they rarely exceed the distance. */
const caution = 2.5;

/** The standard deviation of an estimated product, for each unit of factor and of query length. */
const deviation = 0.6;

/** The kernel adds eight entries of the tables in a byte, and all of them in 16 bits. */
const largestEntry = (width: number): number => Math.min(31, Math.floor((4 * 0xffff) / width));

/**
 * Reduces vectors to one bit for each dimension, by the method RaBitQ of Gao and Long: it subtracts
 * the centre, rotates, and keeps the signs. The product of such a rest `r` with any `p` is about
 * `(signs · p) * (r · r) / (signs · r)`.
 */
export class Sketcher {
  readonly #centreSquares: number;
  readonly #rotation: Rotation;
  readonly #isProduct: boolean;
  /** How often a distance contains the product of the two rests, negated. */
  readonly #weight: number;

  constructor(centre: Float64Array, metric: DistanceMetric) {
    this.#centreSquares = dot(centre, centre);
    this.#rotation = new Rotation(centre);
    this.#isProduct = metric === 'IP';
    this.#weight = metric === 'L2' ? 2 : 1;
  }

  /**
   * Derives a row's bits from its 8-bit copy, so a centre that comes later needs no originals. If
   * the copy is too coarse for what is left without the centre, the row's estimates are NaN.
   */
  sketchRow(segment: Segment, row: number): void {
    const { integers, scale, error } = readRow(segment, row);
    const { signs, squares, magnitudes, alongCentre } = this.#rotation.restOf(integers, scale);
    const { bytes, floats } = segment;
    const address = segment.bitsAt(row);
    for (let at = 0; at < signs.length; at++)
      bytes[address + at * rowsPerBlock] = signs[at] as number;
    const offset = this.#isProduct ? -alongCentre : (squares * this.#weight) / 2;
    const reach = Math.sqrt(squares) + (this.#isProduct ? Math.sqrt(this.#centreSquares) : 0);
    const isFine = scale > 0 && 4 * error * reach < squares;
    const word = segment.offsetWord(row);
    floats[word] = isFine ? offset : NaN;
    floats[word + rowsPerBlock] = isFine ? squares / magnitudes : 0;
  }

  /** Takes the query's copy. */
  sketchQuery(integers: Int16Array, scale: number): SketchedQuery {
    const weight = this.#weight;
    const { numbers, squares, magnitudes, alongCentre } = this.#rotation.restOf(integers, scale);
    let widest = 0;
    for (let at = 0; at < numbers.length; at += 4) {
      let range = 0;
      for (let bit = 0; bit < 4; bit++) range += 2 * Math.abs(numbers[at + bit] as number);
      if (range > widest) widest = range;
    }
    const step = widest / largestEntry(numbers.length) || 1;
    const bytes = new Int8Array(16 + 4 * numbers.length);
    for (let at = 0; at < numbers.length; at += 4) fillTable(bytes, numbers, at, 2 / step);
    const base = caution * deviation * Math.sqrt(squares) - magnitudes;
    const header = new Float32Array(bytes.buffer, 0, 2);
    header[0] = -weight * step;
    header[1] = -weight * base;
    const withCentre = alongCentre + this.#centreSquares;
    return { bytes, constant: this.#isProduct ? 1 - withCentre : (squares * weight) / 2 };
  }
}

/** Writes the product of four dimensions with each choice of signs, in steps above the lowest. */
function fillTable(bytes: Int8Array, query: Float32Array, at: number, factor: number): void {
  const a = factor * (query[at] as number);
  const b = factor * (query[at + 1] as number);
  const c = factor * (query[at + 2] as number);
  const d = factor * (query[at + 3] as number);
  // With every sign negative, the product is above the lowest by the negative dimensions.
  const first = 0.5 + (Math.abs(a) + Math.abs(b) + Math.abs(c) + Math.abs(d) - a - b - c - d) / 2;
  for (let high = 0, to = 16 + 4 * at; high < 4; high++, to += 4) {
    const entry = first + (high & 1) * c + (high >> 1) * d;
    bytes[to] = entry;
    bytes[to + 1] = entry + a;
    bytes[to + 2] = entry + b;
    bytes[to + 3] = entry + a + b;
  }
}
