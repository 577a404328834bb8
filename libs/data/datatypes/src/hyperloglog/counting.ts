import { bitKernels } from '../bits/bit-kernels.ts';
import { histogramsBytes, sextetValues } from '../bits/sextet-kernels.ts';
import { copyString, rangeOf } from '../string/byte-strings.ts';
import type { ByteRange, ByteString } from '../string/byte-strings.ts';
import { estimateCardinality, registerCount } from './cardinality.ts';
import { denseLength, headerBytes, isDenseHyperLogLog } from './header.ts';
import { denseBytes, forEachValueRun } from './registers.ts';

// The addresses of dense registers in the memory of the kernels.
const first = histogramsBytes;
const second = first + denseBytes;
const result = second + denseBytes;

/** How many registers have each value. Reused by every counter, one at a time. */
const histogram = new Int32Array(sextetValues);

function count(value: number, registers: number): void {
  histogram[value] = (histogram[value] as number) + registers;
}

/** The estimated cardinality of a HyperLogLog. */
export function cardinalityOf(counter: ByteString, kernels = bitKernels): number {
  histogram.fill(0);
  if (isDenseHyperLogLog(counter)) {
    const { memory, tally } = kernels();
    memory.fill(0, 0, histogramsBytes);
    copyString(counter, headerBytes, denseLength, memory, first);
    tally(first, first + denseBytes);
    for (let i = 0; 4 * i < histogramsBytes; i++)
      count(i % sextetValues, memory.readInt32LE(4 * i));
  } else {
    const { bytes, from, length } = rangeOf(counter);
    count(0, registerCount);
    forEachValueRun(bytes, from + headerBytes, from + length, (_index, registers, value) => {
      count(value, registers);
      count(0, -registers);
    });
  }
  return estimateCardinality(histogram);
}

/** Raises the registers of a dense HyperLogLog to those of another dense one. */
export function mergeDense(target: ByteRange, source: ByteString, kernels = bitKernels): void {
  const { memory, larger } = kernels();
  copyString(target, headerBytes, denseLength, memory, first);
  copyString(source, headerBytes, denseLength, memory, second);
  larger(result, first, second, denseBytes);
  memory.copy(target.bytes, target.from + headerBytes, result, result + denseBytes);
}
