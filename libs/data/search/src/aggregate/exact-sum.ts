import { scaled } from '../expressions/real-functions.ts';

/**
 * A sum without any rounding, so that it does not depend on the order of its numbers. Each list
 * holds doubles whose digits do not overlap (Shewchuk's expansions), usually one or two.
 */
export interface ExactSum {
  count: number;
  readonly parts: number[];
  /** The sum of very large numbers, scaled down so that it cannot overflow on the way. */
  largeParts: number[] | null;
  /** The sum of the infinite numbers and NaNs, or 0. */
  infinite: number;
}

const largeMin = 1e200;
const largeTwos = 128;
/** Every double is a whole multiple of two to the minus this. */
const fractionBits = 1074;
const bits = new DataView(new ArrayBuffer(8));

export function emptySum(): ExactSum {
  return { count: 0, parts: [], largeParts: null, infinite: 0 };
}

export function addToSum(sum: ExactSum, number: number): void {
  sum.count++;
  if (Math.abs(number) < largeMin) addPart(sum.parts, number);
  else if (Number.isFinite(number)) addPart((sum.largeParts ??= []), scaled(number, -largeTwos));
  else sum.infinite += number;
}

export function addSum(sum: ExactSum, other: ExactSum): void {
  sum.count += other.count;
  sum.infinite += other.infinite;
  for (const part of other.parts) addPart(sum.parts, part);
  for (const part of other.largeParts ?? []) addPart((sum.largeParts ??= []), part);
}

/** The double that is nearest to the sum. */
export function roundedSum({ parts, largeParts, infinite }: ExactSum): number {
  if (infinite !== 0) return infinite;
  // One addition rounds correctly.
  if (largeParts === null && parts.length <= 2) return 0 + (parts[0] ?? 0) + (parts[1] ?? 0);
  const total = wholeSum(parts) + (wholeSum(largeParts ?? []) << BigInt(largeTwos));
  const size = total < 0n ? -total : total;
  // The last of some 64 bits says whether any lower bit is set, which decides ties.
  const shift = BigInt(Math.max(0, 4 * size.toString(16).length - 64));
  const top = size >> shift;
  const rounded = Number(top << shift === size ? top : top | 1n);
  return scaled(total < 0n ? -rounded : rounded, Number(shift) - fractionBits);
}

function addPart(parts: number[], number: number): void {
  let carried = number;
  let kept = 0;
  for (const part of parts) {
    const sum = carried + part;
    const fromPart = sum - carried;
    const lost = carried - (sum - fromPart) + (part - fromPart);
    if (lost !== 0) parts[kept++] = lost;
    carried = sum;
  }
  parts[kept] = carried;
  if (parts.length > kept + 1) parts.length = kept + 1;
}

/** In units of the smallest double. */
function wholeSum(parts: readonly number[]): bigint {
  let total = 0n;
  for (const part of parts) {
    bits.setFloat64(0, Math.abs(part));
    const raw = bits.getBigUint64(0);
    const exponent = raw >> 52n;
    const size = exponent === 0n ? raw : (BigInt.asUintN(52, raw) | (1n << 52n)) << (exponent - 1n);
    total += part < 0 ? -size : size;
  }
  return total;
}
