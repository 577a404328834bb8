// A HyperLogLog has Redis's format, byte for byte: a header of 16 bytes and 16,384 registers, dense
// or sparse. The header holds `HYLL`, the encoding, and the last computed cardinality, whose
// highest bit marks it as stale.
import { byteOf, rangeOf } from '../string/byte-strings.ts';
import type { ByteRange, ByteString } from '../string/byte-strings.ts';
import { denseBytes, emptySparse } from './registers.ts';

const magic = 'HYLL';
const encodingAt = 4;
const cardinalityAt = 8;
const staleAt = cardinalityAt + 7;
const staleFlag = 0x80;
const dense = 0;
const sparse = 1;
export const headerBytes = 16;
export const denseLength = headerBytes + denseBytes;

/** A counter without elements. */
export const emptyHyperLogLog =
  (magic + String.fromCharCode(sparse)).padEnd(headerBytes, '\0') +
  String.fromCharCode(...emptySparse());

/** Whether a string looks like a HyperLogLog. Its registers may still be corrupt. */
export function isHyperLogLog(value: ByteString): boolean {
  if (value.length < headerBytes) return false;
  for (let i = 0; i < magic.length; i++) if (byteOf(value, i) !== magic.charCodeAt(i)) return false;
  const encoding = byteOf(value, encodingAt);
  return encoding === sparse || (encoding === dense && value.length === denseLength);
}

export function isDenseHyperLogLog(counter: ByteString): boolean {
  return byteOf(counter, encodingAt) === dense;
}

export function markDense({ bytes, from }: ByteRange): void {
  bytes[from + encodingAt] = dense;
}

export function markStale({ bytes, from }: ByteRange): void {
  bytes[from + staleAt] = (bytes[from + staleAt] as number) | staleFlag;
}

/** The cardinality in the header; null if it is stale. */
export function cachedCardinality(counter: ByteString): number | bigint | null {
  if ((byteOf(counter, staleAt) & staleFlag) !== 0) return null;
  let value = 0;
  for (let at = staleAt; at >= cardinalityAt; at--) value = value * 256 + byteOf(counter, at);
  if (Number.isSafeInteger(value)) return value;
  const { bytes, from } = rangeOf(counter);
  return bytes.readBigUInt64LE(from + cardinalityAt);
}
