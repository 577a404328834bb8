import type { Steps } from '@kiwi/keyspace';
import { readRow } from './byte-copy.ts';
import { Effort } from './effort.ts';
import type { Rows } from './rows.ts';

/** A field asks for a centre when it has this many vectors, and the mean of as many is enough. */
export const vectorsForCentre = 10_000;

/** The mean of a sample of the rows, as a byte string of little-endian floats. */
export function* meanOf(rows: Rows, dimensions: number): Steps<string> {
  const sums = new Float64Array(dimensions);
  const effort = new Effort();
  const stride = Math.max(1, Math.floor(rows.size / vectorsForCentre));
  let count = 0;
  for (let row = 0; row < rows.size; row += stride, count++) {
    const { integers, scale } = readRow(rows.segmentOf(row), row);
    for (let at = 0; at < dimensions; at++)
      (sums[at] as number) += scale * (integers[at] as number);
    if (effort.isStepOver(3 * dimensions)) yield;
  }
  const bytes = Buffer.alloc(4 * dimensions);
  for (let at = 0; at < dimensions; at++) {
    bytes.writeFloatLE((sums[at] as number) / Math.max(count, 1), 4 * at);
  }
  return bytes.toString('latin1');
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
