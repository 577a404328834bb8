import { cappedDigits } from './capped-digits.ts';

/** The largest unsigned integer of 64 bits. */
export const uint64Max = 2n ** 64n - 1n;

/**
 * An unsigned 64-bit integer: a number if that is exact (`Number.isSafeInteger`), else a bigint.
 * Equal values are `===`.
 */
export type Uint64 = number | bigint;

/** Any number with this many decimal digits is a safe integer. */
const safeDigits = 15;
const canonical = /^(?:0|[1-9][0-9]*)$/;
const canonicalNegative = /^-[1-9][0-9]*$/;
/** What C's strtoull accepts: spaces, a sign and leading zeros. */
const lenient = /^[ \t\n\v\f\r]*([+-]?)([0-9]+)$/;

/**
 * Parses an unsigned 64-bit integer like Redis's `string2ull`. It accepts everything that C's
 * `strtoull` does: leading spaces and zeros, and a sign, where a minus counts back from 2^64. It
 * rejects canonical negative 64-bit numbers. Returns null for anything else and for values out of
 * range.
 */
export function parseUint64(text: string): Uint64 | null {
  if (canonical.test(text)) {
    return text.length <= safeDigits ? Number(text) : fitUint64(cappedDigits(text));
  }
  if (canonicalNegative.test(text) && cappedDigits(text.slice(1)) <= 2n ** 63n) return null;
  const match = lenient.exec(text);
  if (match === null) return null;
  const value = cappedDigits(match[2] as string);
  if (value > uint64Max) return null;
  return fitUint64(match[1] === '-' ? BigInt.asUintN(64, -value) : value);
}

/** Converts a bigint to {@link Uint64}; null if it is out of range. */
export function fitUint64(value: bigint): Uint64 | null {
  if (value < 0n || value > uint64Max) return null;
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/** The next integer; null after the largest. */
export function incrementUint64(value: Uint64): Uint64 | null {
  if (typeof value === 'number' && value < Number.MAX_SAFE_INTEGER) return value + 1;
  return fitUint64(BigInt(value) + 1n);
}

/** The previous integer; null before 0. */
export function decrementUint64(value: Uint64): Uint64 | null {
  if (typeof value === 'number') return value === 0 ? null : value - 1;
  return fitUint64(value - 1n);
}

/** `a - b`, where `a` must not be smaller than `b`. */
export function differenceOfUint64(a: Uint64, b: Uint64): Uint64 {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return fitUint64(BigInt(a) - BigInt(b)) ?? 0;
}
