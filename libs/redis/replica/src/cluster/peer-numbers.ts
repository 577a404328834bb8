/** The payload of a message that consists of numbers: float64, little-endian. */
export function encodeNumbers(...numbers: readonly number[]): Uint8Array {
  const payload = Buffer.alloc(8 * numbers.length);
  numbers.forEach((value, i) => payload.writeDoubleLE(value, 8 * i));
  return payload;
}

/** Returns null when the payload has another length, as only a faulty peer sends it. */
export function decodeNumbers(payload: Uint8Array, count: number): readonly number[] | null {
  if (payload.length !== 8 * count) return null;
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  return Array.from({ length: count }, (_, i) => bytes.readDoubleLE(8 * i));
}
