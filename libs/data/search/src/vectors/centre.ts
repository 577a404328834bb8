import type { Steps } from '@kiwi/keyspace';
import { readRow } from './byte-copy.ts';
import { dot } from './distance.ts';
import { Effort } from './effort.ts';
import type { Rows } from './rows.ts';

/** A field asks for a centre when it has this many vectors, and the mean of as many is enough. */
export const vectorsForCentre = 10_000;

/** The mean of a sample of the rows, and the mean of their squared lengths. */
function* sampleOf(rows: Rows, dimensions: number): Steps<{ mean: Float64Array; squares: number }> {
  const sums = new Float64Array(dimensions);
  const effort = new Effort();
  const stride = Math.max(1, Math.floor(rows.size / vectorsForCentre));
  let count = 0;
  let squares = 0;
  for (let row = 0; row < rows.size; row += stride, count++) {
    const { integers, scale } = readRow(rows.segmentOf(row), row);
    for (let at = 0; at < dimensions; at++) {
      const value = scale * (integers[at] as number);
      (sums[at] as number) += value;
      squares += value * value;
    }
    if (effort.isStepOver(3 * dimensions)) yield;
  }
  count = Math.max(count, 1);
  return { mean: sums.map((sum) => sum / count), squares: squares / count };
}

/** The mean of a sample of the rows, as a byte string of little-endian floats. */
export function* meanOf(rows: Rows, dimensions: number): Steps<string> {
  const { mean } = yield* sampleOf(rows, dimensions);
  const bytes = Buffer.alloc(4 * dimensions);
  mean.forEach((value, at) => bytes.writeFloatLE(value, 4 * at));
  return bytes.toString('latin1');
}

/**
 * Whether the mean is farther from the centre than half of the rows' standard deviation. The error
 * of an estimate has then grown by a quarter. The error of the sample is fifty times smaller.
 */
export function* isOffCentre(rows: Rows, centre: Float64Array): Steps<boolean> {
  const { mean, squares } = yield* sampleOf(rows, centre.length);
  const drift = mean.map((value, at) => value - (centre[at] as number));
  // Equal vectors have no deviation, and rounding alone must not count as a move.
  const variance = squares - 0.9999 * dot(mean, mean);
  return 4 * dot(drift, drift) > variance;
}

/** The padded numbers of a logged centre, or null if it cannot be a mean of this field. */
export function decodeCentre(
  centre: string,
  dimensions: number,
  width: number,
): Float64Array | null {
  if (centre.length !== 4 * dimensions) return null;
  const bytes = Buffer.from(centre, 'latin1');
  const numbers = new Float64Array(width);
  for (let at = 0; at < dimensions; at++) numbers[at] = bytes.readFloatLE(4 * at);
  return numbers.every((number) => Math.abs(number) < 2e15) ? numbers : null;
}
