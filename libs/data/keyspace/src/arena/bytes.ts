import type { Latin1Buffer } from '@kiwi/datatypes';

/** The type of all memory in the arena and in pages. */
export type { Latin1Buffer };

/** The bytes as a string. */
export function latin1Text({ buffer, byteOffset, byteLength }: Uint8Array): string {
  const bytes = Buffer.from(buffer, byteOffset, byteLength) as Latin1Buffer;
  return bytes.latin1Slice(0, byteLength);
}

/** Up to this length, a loop is faster than making the views that a native copy needs. */
const loopBytesMax = 384;

/** Copies between two areas that do not overlap. */
export function copyBytes(
  source: DataView,
  from: number,
  target: DataView,
  to: number,
  length: number,
): void {
  if (length > loopBytesMax) {
    const bytes = new Uint8Array(source.buffer, source.byteOffset + from, length);
    // `set` and `copy` may write shared memory byte by byte.
    Buffer.from(target.buffer, target.byteOffset + to, length).fill(bytes);
    return;
  }
  let i = 0;
  for (; i + 16 <= length; i += 16) {
    target.setInt32(to + i, source.getInt32(from + i, true), true);
    target.setInt32(to + i + 4, source.getInt32(from + i + 4, true), true);
    target.setInt32(to + i + 8, source.getInt32(from + i + 8, true), true);
    target.setInt32(to + i + 12, source.getInt32(from + i + 12, true), true);
  }
  for (; i + 4 <= length; i += 4) target.setInt32(to + i, source.getInt32(from + i, true), true);
  for (; i < length; i++) target.setUint8(to + i, source.getUint8(from + i));
}

export function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}
