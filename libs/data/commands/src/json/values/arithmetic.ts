import {
  int64Max,
  int64Min,
  isJsonInteger,
  jsonFloat,
  numericValue,
  uint64Max,
} from '@kiwi/datatypes';
import type { JsonNode, JsonNumber } from '@kiwi/datatypes';
import { CommandError } from '../../table/command-error.ts';

// The last digit of `Math.pow` differs among releases of Node.js, so members could disagree. This
// power is computed with integers that have a fixed number of bits after the point.

const bits = 192n;
const one = 1n << bits;
/** The error of the series stays below this many bits. */
const noiseBits = 96n;
/** Beyond this power of two, a double is zero or infinite. */
const twosMax = 1100n;

const logOfTwo = logNearOne(2n * one);

/** `base` to the power of `exponent`, rounded to the nearest double. Both must be finite. */
export function power(base: number, exponent: number): number {
  if (exponent === 0) return 1;
  const isNegative = base < 0 || Object.is(base, -0);
  if (base < 0 && !Number.isInteger(exponent)) return NaN;
  const sign = isNegative && Math.abs(exponent % 2) === 1 ? -1 : 1;
  if (base === 0) return sign * (exponent > 0 ? 0 : Infinity);
  const [digits, twos] = split(Math.abs(base));
  const log = logNearOne(digits << (bits - 52n)) + (twos + 52n) * logOfTwo;
  const [factor, shift] = split(Math.abs(exponent));
  const product = (log * factor) << shift;
  return sign * exponential(exponent < 0 ? -product : product);
}

/** A positive double as 53 binary digits and a power of two. */
function split(value: number): [digits: bigint, twos: bigint] {
  let digits = value;
  let twos = 0;
  for (; digits < 0x10_0000_0000_0000; twos--) digits *= 2;
  for (; digits >= 0x20_0000_0000_0000; twos++) digits /= 2;
  return [BigInt(digits), BigInt(twos)];
}

/** The natural logarithm of a number from 1 to 2, by the series of the inverse tanh. */
function logNearOne(value: bigint): bigint {
  const ratio = ((value - one) << bits) / (value + one);
  const square = (ratio * ratio) >> bits;
  let sum = 0n;
  for (let term = ratio, n = 1n; term > 0n; n += 2n) {
    sum += term / n;
    term = (term * square) >> bits;
  }
  return 2n * sum;
}

function exponential(value: bigint): number {
  const twos = value / logOfTwo - (value < 0n ? 1n : 0n);
  if (twos > twosMax || twos < -twosMax) return twos > 0n ? Infinity : 0;
  const rest = value - twos * logOfTwo;
  let sum = 0n;
  for (let term = one, n = 1n; term > 0n; n++) {
    sum += term;
    term = ((term * rest) >> bits) / n;
  }
  // Without the noise, a result exactly between two doubles rounds to the even one.
  let result = Number((sum + (1n << (noiseBits - 1n))) >> noiseBits);
  result /= Number(one >> noiseBits);
  // A power of two may be out of range itself, so it comes in two halves.
  for (const half of [twos / 2n, twos - twos / 2n]) {
    result = half < 0n ? result / Number(1n << -half) : result * Number(1n << half);
  }
  return result;
}

const overflow = new CommandError('ERR numeric overflow');
const notANumber = new CommandError('ERR result is not a number');

export interface Operation {
  /** The work of one result. */
  readonly units: number;
  /** Null if the result is no integer, or far too large. */
  ofIntegers(a: bigint, b: bigint): bigint | null;
  ofFloats(a: number, b: number): number;
}

export const addition: Operation = {
  units: 20,
  ofIntegers: (a, b) => a + b,
  ofFloats: (a, b) => a + b,
};

export const multiplication: Operation = {
  units: 20,
  ofIntegers: (a, b) => a * b,
  ofFloats: (a, b) => a * b,
};

export const exponentiation: Operation = {
  units: 10_000,
  ofIntegers(a, b) {
    if (b < 0n) return null;
    if (b < 64n) return a ** b;
    return a < -1n || a > 1n ? null : a ** (2n + (b % 2n));
  },
  ofFloats: power,
};

/** Whether a value is an integer that fits into 64 bits only without a sign. */
export function isUnsigned(value: JsonNode): boolean {
  return typeof value === 'bigint' && value > int64Max;
}

/**
 * The result is an integer if both numbers are, else a float.
 *
 * @param keepsUnsigned without it, only signed integers of 64 bits count as integers
 */
export function calculate(
  operation: Operation,
  left: JsonNumber,
  right: JsonNumber,
  keepsUnsigned: boolean,
): JsonNumber {
  const a = numericValue(left);
  const b = numericValue(right);
  const max = keepsUnsigned ? uint64Max : int64Max;
  if (isJsonInteger(left) && isJsonInteger(right) && a <= max && b <= max) {
    const result = operation.ofIntegers(BigInt(a), BigInt(b));
    if (result === null || result < int64Min || result > max) throw overflow;
    return Number.isSafeInteger(Number(result)) ? Number(result) : result;
  }
  const result = operation.ofFloats(Number(a), Number(b));
  if (!Number.isFinite(result)) throw notANumber;
  return jsonFloat(result);
}
