import type { DistanceMetric } from '../definition/index-definition.ts';
import { dot, isModerate, largestMagnitude, normalize } from './distance.ts';
import { wholeShift } from './elements.ts';
import { errorWord, normWord, scaleWord } from './kernels.ts';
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
const smallest = 1e-15;
const largest = 1e15;

const largestByte = 127;

/** The largest integer of a query with which a product still fits into 32 bits. */
export function largestOfQuery(width: number): number {
  return Math.min(0x7fff, Math.floor(0x7fff_ffff / (largestByte * width)));
}

/**
 * Writes integers up to `top` to the beginning of `integers`. For cosines, they stand for the
 * vector of length 1. Half of the squared difference is then the cosine distance.
 */
export function copyOf(
  vector: Float64Array,
  metric: DistanceMetric,
  integers: Int8Array | Int16Array,
  top: number,
): ByteCopy {
  const squares = metric === 'COSINE' ? dot(vector, vector) : 1;
  if (isModerate(squares)) return rounded(vector, 1 / Math.sqrt(squares), integers, top);
  const unit = vector.slice();
  const hasDirection = normalize(unit);
  const copy = rounded(unit, 1, integers, top);
  // A zero vector is as far from all others as one that points into a further dimension.
  return hasDirection ? copy : { ...copy, norm: 1 };
}

/** The copy of a vector times a factor. */
function rounded(
  vector: Float64Array,
  factor: number,
  integers: Int8Array | Int16Array,
  top: number,
): ByteCopy {
  const magnitude = factor * largestMagnitude(vector);
  const scale = magnitude > smallest && magnitude < largest ? Math.fround(magnitude / top) : 0;
  const inverse = scale === 0 ? 0 : 1 / scale;
  let squares = 0;
  let errors = 0;
  for (let at = 0; at < vector.length; at++) {
    const value = factor * (vector[at] as number);
    const integer = value * inverse + wholeShift - wholeShift;
    const error = value - integer * scale;
    integers[at] = integer;
    squares += integer * integer;
    errors += error * error;
  }
  return {
    scale,
    norm: Math.fround(scale * Math.sqrt(squares)) || 0,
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
): void {
  const start = segment.rowAt(row);
  const end = start + segment.layout.width;
  const copy = copyOf(vector, metric, segment.bytes.subarray(start, end), largestByte);
  segment.floats[end / 4 + scaleWord] = copy.scale;
  segment.floats[end / 4 + normWord] = copy.norm;
  segment.floats[end / 4 + errorWord] = copy.error;
}

/** A row's copy, with a view of its integers. Those behind the vector's dimensions are 0. */
export function readRow(segment: Segment, row: number): ByteCopy & { integers: Int8Array } {
  const { bytes, floats, layout } = segment;
  const start = segment.rowAt(row);
  const word = (start + layout.width) / 4;
  return {
    integers: bytes.subarray(start, start + layout.width),
    scale: floats[word + scaleWord] as number,
    norm: floats[word + normWord] as number,
    error: floats[word + errorWord] as number,
  };
}
