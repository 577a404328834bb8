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
  readonly #centre: Float64Array;
  readonly #centreNorm: number;
  readonly #rotation: Rotation;
  readonly #isProduct: boolean;
  /** How often a distance contains the product of the two rests, negated. */
  readonly #weight: number;

  constructor(centre: Float64Array, metric: DistanceMetric) {
    this.#centre = centre;
    this.#centreNorm = Math.sqrt(dot(centre, centre));
    this.#rotation = new Rotation(centre.length);
    this.#isProduct = metric === 'IP';
    this.#weight = metric === 'L2' ? 2 : 1;
  }

  /**
   * Derives a row's bits from its 8-bit copy, so a centre that comes later needs no originals. If
   * the copy is too coarse for what is left without the centre, the row's estimates are NaN.
   */
  sketchRow(segment: Segment, row: number, work: Float64Array): void {
    const { scale, error } = readRow(segment, row, work);
    const squares = this.#subtractCentre(work);
    const offset = this.#isProduct ? -dot(work, this.#centre) : (squares * this.#weight) / 2;
    this.#rotation.apply(work);
    const { bytes, floats } = segment;
    let magnitudes = 0;
    for (let at = 0, address = segment.bitsAt(row); at < work.length; address += rowsPerBlock) {
      let byte = 0;
      for (let bit = 0; bit < 8; bit++, at++) {
        const value = work[at] as number;
        byte |= +(value > 0) << bit;
        magnitudes += Math.abs(value);
      }
      bytes[address] = byte;
    }
    const reach = Math.sqrt(squares) + (this.#isProduct ? this.#centreNorm : 0);
    const isFine = scale > 0 && 4 * error * reach < squares;
    const word = segment.offsetWord(row);
    floats[word] = isFine ? offset : NaN;
    floats[word + rowsPerBlock] = isFine ? squares / magnitudes : 0;
  }

  /** Takes the query from `work`, as `copyOf` has left it there. */
  sketchQuery(work: Float64Array): SketchedQuery {
    const weight = this.#weight;
    const alongCentre = dot(work, this.#centre);
    const squares = this.#subtractCentre(work);
    this.#rotation.apply(work);
    let widest = 0;
    for (let at = 0; at < work.length; at += 4) {
      let range = 0;
      for (let bit = 0; bit < 4; bit++) range += 2 * Math.abs(work[at + bit] as number);
      widest = Math.max(widest, range);
    }
    const step = widest / largestEntry(work.length) || 1;
    const bytes = new Int8Array(16 + 4 * work.length);
    let lowest = 0;
    for (let at = 0; at < work.length; at += 4) lowest += fillTable(bytes, work, at, step);
    const base = lowest + caution * deviation * Math.sqrt(squares);
    new Float32Array(bytes.buffer, 0, 2).set([-weight * step, -weight * base]);
    return { bytes, constant: this.#isProduct ? 1 - alongCentre : (squares * weight) / 2 };
  }

  /** Returns the squared length of the rest. */
  #subtractCentre(work: Float64Array): number {
    const centre = this.#centre;
    let squares = 0;
    for (let at = 0; at < work.length; at++) {
      const rest = (work[at] as number) - (centre[at] as number);
      work[at] = rest;
      squares += rest * rest;
    }
    return squares;
  }
}

/**
 * Writes the product of four dimensions with each choice of signs, in steps above the lowest.
 * Returns the lowest.
 */
function fillTable(bytes: Int8Array, query: Float64Array, at: number, step: number): number {
  const a = query[at] as number;
  const b = query[at + 1] as number;
  const c = query[at + 2] as number;
  const d = query[at + 3] as number;
  const highest = Math.abs(a) + Math.abs(b) + Math.abs(c) + Math.abs(d);
  const inverse = 1 / step;
  for (let signs = 0; signs < 16; signs++) {
    const chosen =
      (signs & 1) * a + ((signs >> 1) & 1) * b + ((signs >> 2) & 1) * c + (signs >> 3) * d;
    const product = 2 * chosen - (a + b + c + d);
    bytes[16 + 4 * at + signs] = (product + highest) * inverse + 0.5;
  }
  return -highest;
}
