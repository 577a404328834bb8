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
  if (length - start <= safeDigits) return negative ? -value : value;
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
