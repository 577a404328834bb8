import type { DistanceMetric } from '../definition/index-definition.ts';
import { largestMagnitude, normalize } from './distance.ts';
import { errorWord, normWord, scaleWord } from './segment.ts';
import type { Segment } from './segment.ts';

/** A vector as small integers times a scale. The three numbers fit into floats. */
export interface ByteCopy {
  /** It is 0 if the integers say nothing about the vector. */
  readonly scale: number;
  /** The length of the copy. */
  readonly norm: number;
  /** The copy is at most this far from the vector. */
  readonly error: number;
}

/** Within these magnitudes, no float of a scan overflows or loses its precision. */
const [smallest, largest] = [1e-15, 1e15];

const largestByte = 127;

/** The largest integer of a query with which a product still fits into 32 bits. */
export function largestOfQuery(width: number): number {
  return Math.min(0x7fff, Math.floor(0x7fff_ffff / (largestByte * width)));
}

/**
 * Writes integers up to `top` to `integers`. It leaves the vector in `work`, padded and, for
 * cosines, scaled to the length 1. Half of the squared difference is then the cosine distance.
 */
export function copyOf(
  vector: Float64Array,
  metric: DistanceMetric,
  work: Float64Array,
  integers: Int8Array | Int16Array,
  top: number,
): ByteCopy {
  work.set(vector);
  work.fill(0, vector.length);
  const isZeroCosine = metric === 'COSINE' && !normalize(work);
  const magnitude = largestMagnitude(work);
  const scale = magnitude > smallest && magnitude < largest ? Math.fround(magnitude / top) : 0;
  const inverse = scale === 0 ? 0 : 1 / scale;
  let [squares, errors] = [0, 0];
  for (let at = 0; at < work.length; at++) {
    const value = work[at] as number;
    const integer = Math.floor(value * inverse + 0.5) | 0;
    const error = value - integer * scale;
    integers[at] = integer;
    squares += integer * integer;
    errors += error * error;
  }
  return {
    scale,
    // A zero vector is as far from all others as one that points into a further dimension.
    norm: isZeroCosine ? 1 : Math.fround(scale * Math.sqrt(squares)),
    error:
      magnitude < largest && errors >= 0
        ? Math.fround(1.000001 * Math.sqrt(errors) + 1e-30)
        : Infinity,
  };
}

export function writeRow(
  segment: Segment,
  row: number,
  vector: Float64Array,
  metric: DistanceMetric,
  work: Float64Array,
): void {
  const start = segment.rowAt(row);
  const end = start + segment.layout.width;
  const copy = copyOf(vector, metric, work, segment.bytes.subarray(start, end), largestByte);
  segment.floats[end / 4 + scaleWord] = copy.scale;
  segment.floats[end / 4 + normWord] = copy.norm;
  segment.floats[end / 4 + errorWord] = copy.error;
}

/** Writes the vector that a row stands for to `work`. */
export function readRow(segment: Segment, row: number, work: Float64Array): ByteCopy {
  const { bytes, floats } = segment;
  const start = segment.rowAt(row);
  const word = (start + work.length) / 4;
  const scale = floats[word + scaleWord] as number;
  for (let at = 0; at < work.length; at++) work[at] = (bytes[start + at] as number) * scale;
  return {
    scale,
    norm: floats[word + normWord] as number,
    error: floats[word + errorWord] as number,
  };
}
