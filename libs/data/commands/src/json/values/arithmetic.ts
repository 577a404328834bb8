import { fitInt64, int64Max, isJsonInteger, jsonFloat, numericValue } from '@kiwi/datatypes';
import type { Int64, JsonNumber } from '@kiwi/datatypes';
import { CommandError } from '../../table/command-error.ts';
import { power } from './power.ts';

const overflow = new CommandError('ERR numeric overflow');
const notANumber = new CommandError('ERR result is not a number');

export interface Operation {
  /** The work of one result. */
  readonly units: number;
  /** Null if the result is no integer of 64 bits. */
  ofIntegers(a: bigint, b: bigint): Int64 | null;
  ofFloats(a: number, b: number): number;
}

export const addition: Operation = {
  units: 20,
  ofIntegers: (a, b) => fitInt64(a + b),
  ofFloats: (a, b) => a + b,
};

export const multiplication: Operation = {
  units: 20,
  ofIntegers: (a, b) => fitInt64(a * b),
  ofFloats: (a, b) => a * b,
};

export const exponentiation: Operation = {
  units: 10_000,
  ofIntegers(a, b) {
    if (b < 0n) return null;
    if (b < 64n) return fitInt64(a ** b);
    return a < -1n || a > 1n ? null : fitInt64(a ** (2n + (b % 2n)));
  },
  ofFloats: power,
};

/** The result is an integer if both numbers are signed integers of 64 bits, else a float. */
export function calculate(operation: Operation, left: JsonNumber, right: JsonNumber): JsonNumber {
  const [a, b] = [numericValue(left), numericValue(right)];
  if (isJsonInteger(left) && isJsonInteger(right) && a <= int64Max && b <= int64Max) {
    const result = operation.ofIntegers(BigInt(a), BigInt(b));
    if (result === null) throw overflow;
    return result;
  }
  const result = operation.ofFloats(Number(a), Number(b));
  if (!Number.isFinite(result)) throw notANumber;
  return jsonFloat(result);
}
