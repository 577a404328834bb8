/** Numbers as C converts them to integers on x86-64, where most Redis servers run. */

const longMin = -(2 ** 63);

/** A signed 64-bit integer. NaN and everything out of range become the smallest one. */
export function toCLong(value: number): number {
  return Math.abs(value) < 2 ** 63 ? Math.trunc(value) + 0 : longMin;
}

/** Works like {@link toCLong}, with all digits. */
export function toInt64(value: number): number | bigint {
  const whole = toCLong(value);
  return Number.isSafeInteger(whole) ? whole : BigInt(whole);
}

/** What `luaL_checkint` returns: the lowest 32 bits of {@link toCLong}. */
export function toCInt(value: number): number {
  return toCLong(value) | 0;
}

/** The number whose {@link toCLong} has the bits that C gives `value` as an `unsigned long`. */
export function withBitsOfUnsigned(value: number): number {
  if (!(value >= 2 ** 63)) return value;
  return value < 2 ** 64 ? value - 2 ** 64 : 0;
}
