/**
 * Linear hashing (Litwin, VLDB 1980) for n parts, where m is the largest power of two not above n:
 *
 *     part of a key = hash mod 2m, or hash mod m if that part does not exist yet
 *     growing  splits part n - m into itself and part n
 *     shrinking merges part n - 1 into part n - 1 - m'      (m' = largest power of two below n)
 *
 * In bit-reversed order of the hashes, each part is a contiguous range, and a split halves the
 * range. A scan cursor is a position in that order. It therefore keeps its meaning while parts come
 * and go.
 */

// Module-level constants: in a VM context, access through the global object costs more than the
// call.
const { clz32, imul } = Math;

const fnvBasis = 0x811c9dc5 | 0;
const fnvPrime = 0x01000193;

/** The end of the cursor range: bit-reversed 32-bit hashes go from 0 to here. */
export const cursorEnd = 2 ** 32;

/** The index of the part, out of `count`, for keys with this hash. */
export function partIndex(hash: number, count: number): number {
  const half = powerOfTwoUpTo(count);
  const index = (hash & (2 * half - 1)) >>> 0;
  return index < count ? index : index - half;
}

/** The largest power of two not above n. */
export function powerOfTwoUpTo(n: number): number {
  return 1 << (31 - clz32(n));
}

/** FNV-1a with MurmurHash3's final mixing, which makes the low bits depend on the whole key. */
export function hash32(key: string): number {
  let hash = fnvBasis;
  for (let i = 0; i < key.length; i++) hash = imul(hash ^ key.charCodeAt(i), fnvPrime);
  return mixed(hash);
}

function mixed(sum: number): number {
  let hash = imul(sum ^ (sum >>> 16), 0x85ebca6b);
  hash = imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** The position of a key in cursor order. */
export function cursorOf(key: string): number {
  return reverseBits(hash32(key));
}

/** Works like {@link cursorOf}, for a key in these bytes. */
export function cursorOfBytes(bytes: Uint8Array, from: number, to: number): number {
  let hash = fnvBasis;
  for (let at = from; at < to; at++) hash = imul(hash ^ (bytes[at] as number), fnvPrime);
  return reverseBits(mixed(hash));
}

/** The part, out of `count`, whose range contains a cursor. */
export function partAtCursor(cursor: number, count: number): number {
  return partIndex(reverseBits(cursor), count);
}

/** What a page of a scan takes from a part. */
export interface PageEnd {
  /** The cursor of the last key on the page. */
  readonly last: number;
  /** The cursor for the next page. */
  readonly next: number;
}

/**
 * Selects the keys of part `index` at or after `cursor`: all of them if there are at most `limit`,
 * else the first ones in cursor order. Keys with equal hashes stay together. `places` are the
 * cursors of the part's keys.
 */
export function pageEnd(
  places: Uint32Array,
  cursor: number,
  limit: number,
  index: number,
  count: number,
): PageEnd {
  const ahead = places.filter((place) => place >= cursor).sort();
  if (ahead.length <= limit) return { last: cursorEnd, next: rangeEnd(index, count) };
  const last = ahead[limit - 1] as number;
  return { last, next: last + 1 };
}

/** The start of a part's range in cursor order. */
export function rangeStart(index: number): number {
  return reverseBits(index);
}

/** The end of a part's range in cursor order: its start plus 2^32 divided by its modulus. */
export function rangeEnd(index: number, count: number): number {
  const half = powerOfTwoUpTo(count);
  const isSplit = index >= half || index < count - half;
  return reverseBits(index) + cursorEnd / (isSplit ? 2 * half : half);
}

/** Reverses the 32 bits of an unsigned number. */
function reverseBits(value: number): number {
  let v = value;
  v = ((v >>> 1) & 0x55555555) | ((v & 0x55555555) << 1);
  v = ((v >>> 2) & 0x33333333) | ((v & 0x33333333) << 2);
  v = ((v >>> 4) & 0x0f0f0f0f) | ((v & 0x0f0f0f0f) << 4);
  v = ((v >>> 8) & 0x00ff00ff) | ((v & 0x00ff00ff) << 8);
  return ((v >>> 16) | (v << 16)) >>> 0;
}
