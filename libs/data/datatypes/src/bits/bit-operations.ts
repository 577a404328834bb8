import { copyString } from '../string/byte-strings.ts';
import type { ByteString } from '../string/byte-strings.ts';
import { chunkBytes } from '../string/chunked-string.ts';
import { bitKernels, kernelMemoryBytes, strideBytes } from './bit-kernels.ts';

export type BitOperation = 'AND' | 'OR' | 'XOR' | 'NOT' | 'DIFF' | 'DIFF1' | 'ANDOR' | 'ONE';

/** So much is still in the processor's first cache after it has been copied. */
const countedBytesMax = kernelMemoryBytes / 4;

// The addresses of the blocks that an operation works on.
const result = 0;
const operand = chunkBytes;
/** The bits that several sources have, and those that the latest source adds to them. */
const repeated = 2 * chunkBytes;
const overlap = 3 * chunkBytes;

const inStrides = (bytes: number) => Math.ceil(bytes / strideBytes) * strideBytes;

/** The number of ones in these bytes of a string. */
export function populationCount(
  value: ByteString,
  from: number,
  to: number,
  { memory, count } = bitKernels(),
): number {
  let ones = 0;
  for (let at = from; at < to; at += countedBytesMax) {
    const length = Math.min(countedBytesMax, to - at);
    copyString(value, at, at + length, memory, 0);
    for (let end = length; end % strideBytes !== 0; end++) memory[end] = 0;
    ones += count(inStrides(length));
  }
  return ones;
}

/**
 * These bytes of the result of BITOP: at least one, and up to a chunk. They are valid until the
 * next use of the kernels.
 */
export function combinedBlock(
  operation: BitOperation,
  sources: readonly ByteString[],
  from: number,
  to: number,
  { memory, and, andNot, or, xor } = bitKernels(),
): Buffer {
  const length = inStrides(to - from);
  /** Returns the address to which it has copied a source. */
  const load = (source: number, address = operand) => {
    copyString(sources[source] as ByteString, from, to, memory, address);
    return address;
  };
  const fold = (combine: typeof and, first: number) => {
    load(first, result);
    for (let i = first + 1; i < sources.length; i++) combine(result, result, load(i), length);
    return result;
  };
  if (operation === 'AND') fold(and, 0);
  else if (operation === 'OR') fold(or, 0);
  else if (operation === 'XOR') fold(xor, 0);
  else if (operation === 'NOT') {
    memory.fill(0xff, result, result + length);
    xor(result, result, load(0), length);
  } else if (operation === 'ONE') {
    memory.fill(0, repeated, repeated + length);
    fold(() => {
      and(overlap, result, operand, length);
      or(repeated, repeated, overlap, length);
      or(result, result, operand, length);
    }, 0);
    andNot(result, result, repeated, length);
  } else {
    const others = fold(or, 1);
    const first = load(0);
    if (operation === 'DIFF') andNot(result, first, others, length);
    else if (operation === 'DIFF1') andNot(result, others, first, length);
    else and(result, first, others, length);
  }
  return memory.subarray(result, result + to - from);
}
