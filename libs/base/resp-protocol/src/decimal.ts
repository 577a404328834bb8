import { byteString } from './byte-string.ts';

const zero = 0x30;
const minus = 0x2d;
/** Numbers of up to this many digits are exact. */
const safeDigits = 15;
const int64Max = 2n ** 63n - 1n;

/**
 * Reads bytes `[start, end)` like Redis' `string2ll`: an optional minus, no plus, no leading zeros,
 * no blanks, within 64 bits. Returns NaN for anything else. Results beyond 2^53 are rounded.
 */
export function parseDecimal(bytes: Buffer, start: number, end: number): number {
  const digitsAt = bytes[start] === minus && end > start ? start + 1 : start;
  const digits = end - digitsAt;
  if (digits < 1 || digits > 19) return NaN;
  if (bytes[digitsAt] === zero && (digits > 1 || digitsAt > start)) return NaN;
  let value = 0;
  for (let i = digitsAt; i < end; i++) {
    const digit = (bytes[i] as number) - zero;
    if (digit < 0 || digit > 9) return NaN;
    value = value * 10 + digit;
  }
  const negative = digitsAt > start;
  if (digits > safeDigits) {
    const magnitude = BigInt(byteString(bytes, digitsAt, end));
    if (magnitude > (negative ? int64Max + 1n : int64Max)) return NaN;
    value = Number(magnitude);
  }
  return negative ? -value : value;
}

/** The length of a safe integer in decimal. */
export function decimalLength(value: number): number {
  const magnitude = Math.abs(value);
  let length = value < 0 ? 2 : 1;
  for (let limit = 10; magnitude >= limit; limit *= 10) length++;
  return length;
}

/** Writes a safe integer in decimal, which takes up to 17 bytes. Returns its end. */
export function writeDecimal(target: DataView, at: number, value: number): number {
  const end = at + decimalLength(value);
  if (value < 0) target.setUint8(at, minus);
  let position = end;
  let large = Math.abs(value);
  // A division of 32-bit integers by a constant is much faster than one of doubles.
  while (large > 0x7fffffff) {
    const tens = Math.floor(large / 10);
    target.setUint8(--position, zero + (large - tens * 10));
    large = tens;
  }
  let rest = large | 0;
  do {
    const tens = (rest / 10) | 0;
    target.setUint8(--position, zero + rest - tens * 10);
    rest = tens;
  } while (rest > 0);
  return end;
}
