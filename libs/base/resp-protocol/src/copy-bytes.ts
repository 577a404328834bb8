/** Up to this length, a loop is faster than making the views that a native copy needs. */
const loopBytesMax = 384;
/** Above this length, an unrolled loop is faster. */
const wordsBytesMax = 32;

/** Copies between two areas that do not overlap. */
export function copyBytes(
  source: DataView,
  from: number,
  target: DataView,
  to: number,
  length: number,
): void {
  if (length < 4 || length > wordsBytesMax) return copyUnusual(source, from, target, to, length);
  const last = length - 4;
  for (let i = 0; i < last; i += 4) target.setInt32(to + i, source.getInt32(from + i, true), true);
  // The last word may overlap the one before it, which spares a loop over single bytes.
  target.setInt32(to + last, source.getInt32(from + last, true), true);
}

/** It is a function of its own, so that V8 inlines the copy of a short element. */
function copyUnusual(source: DataView, from: number, target: DataView, to: number, length: number) {
  if (length <= loopBytesMax) {
    let i = 0;
    for (; i + 16 <= length; i += 16) {
      target.setInt32(to + i, source.getInt32(from + i, true), true);
      target.setInt32(to + i + 4, source.getInt32(from + i + 4, true), true);
      target.setInt32(to + i + 8, source.getInt32(from + i + 8, true), true);
      target.setInt32(to + i + 12, source.getInt32(from + i + 12, true), true);
    }
    for (; i + 4 <= length; i += 4) target.setInt32(to + i, source.getInt32(from + i, true), true);
    for (; i < length; i++) target.setUint8(to + i, source.getUint8(from + i));
    return;
  }
  const bytes = new Uint8Array(source.buffer, source.byteOffset + from, length);
  // `set` and `copy` may move shared memory byte by byte.
  Buffer.from(target.buffer, target.byteOffset + to, length).fill(bytes);
}
