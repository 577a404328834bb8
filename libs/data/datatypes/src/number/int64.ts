/** The digits of 2^64 - 1. */
const digitsMax = 20;

/**
 * The value of decimal digits, or 2^64 if they are more than 64 bits can have. `BigInt` alone would
 * take minutes for a long text, or throw.
 */
export function cappedDigits(digits: string): bigint {
  const first = digits.search(/[1-9]/);
  if (first < 0) return 0n;
  return digits.length - first > digitsMax ? 2n ** 64n : BigInt(digits.slice(first));
}

/** The range of Redis's integers. */
export const int64Min = -(2n ** 63n);
export const int64Max = 2n ** 63n - 1n;

/** A signed 64-bit integer: a number if that is exact (`Number.isSafeInteger`), else a bigint. */
export type Int64 = number | bigint;

/** Any number with this many digits is a safe integer. */
const safeDigits = 15;
const maxCharacters = 20;
const zero = 48;
const nine = 57;
const minus = 45;

/**
 * Parses the canonical decimal form of a signed 64-bit integer, like Redis's `string2ll`: no
 * spaces, plus sign, leading zeros or `-0`. Returns null for anything else and for values out of
 * range.
 */
export function parseInt64(text: string): Int64 | null {
  const { length } = text;
  if (length === 0 || length > maxCharacters) return null;
  const negative = text.charCodeAt(0) === minus;
  const start = negative ? 1 : 0;
  const first = text.charCodeAt(start);
  if (first === zero) return length === 1 ? 0 : null;
  if (length === start) return null;
  let value = 0;
  for (let i = start; i < length; i++) {
    const code = text.charCodeAt(i);
    if (code < zero || code > nine) return null;
    value = value * 10 + (code - zero);
  }
  // Rounding never brings a larger number down to this one.
  if (value <= Number.MAX_SAFE_INTEGER) return negative ? -value : value;
  return fitInt64(BigInt(text));
}

/** Converts a bigint to {@link Int64}; null if it is out of range. */
export function fitInt64(value: bigint): Int64 | null {
  if (value < int64Min || value > int64Max) return null;
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/** The exact sum; null if it overflows 64 bits. */
export function addInt64(a: Int64, b: Int64): Int64 | null {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  return fitInt64(BigInt(a) + BigInt(b));
}

/** The negated value; null for -2^63, which has no positive counterpart. */
export function negateInt64(value: Int64): Int64 | null {
  // 0 - value rather than -value, because integers have no negative zero.
  return typeof value === 'number' ? 0 - value : fitInt64(-value);
}

/** The largest unsigned integer of 64 bits. */
export const uint64Max = 2n ** 64n - 1n;

/**
 * An unsigned 64-bit integer: a number if that is exact (`Number.isSafeInteger`), else a bigint.
 * Equal values are `===`.
 */
export type Uint64 = number | bigint;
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

/** A Redis string as it is stored: a `number` represents its decimal form. */
export type EncodedString = string | number;

/** Digits and sign of the longest safe integer, -9007199254740991. */
const safeIntegerCharacters = 17;

/**
 * Turns the canonical decimal form of a safe integer into a number, and returns any other byte
 * string unchanged. As in Redis, a string that could be encoded (after APPEND, for example) may
 * also stay as it is.
 */
export function encodeString(text: string): EncodedString {
  const { length } = text;
  if (length === 0 || length > safeIntegerCharacters) return text;
  const value = parseInt64(text);
  return typeof value === 'number' ? value : text;
}

/** The bytes of an encoded string. */
export function decodeString(value: EncodedString): string {
  return typeof value === 'number' ? String(value) : value;
}
