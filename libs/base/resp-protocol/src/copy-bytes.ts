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
  if (length < 4 || length > loopBytesMax) return copyUnusual(source, from, target, to, length);
  const last = length - 4;
  for (let i = 0; i < last; i += 4) target.setInt32(to + i, source.getInt32(from + i, true), true);
  // The last word may overlap the one before it, which spares a loop over single bytes.
  target.setInt32(to + last, source.getInt32(from + last, true), true);
}

/** It is a function of its own, so that V8 inlines the usual case. */
function copyUnusual(source: DataView, from: number, target: DataView, to: number, length: number) {
  if (length <= loopBytesMax) {
    for (let i = 0; i < length; i++) target.setUint8(to + i, source.getUint8(from + i));
    return;
  }
  const bytes = new Uint8Array(source.buffer, source.byteOffset + from, length);
  // `set` and `copy` may move shared memory byte by byte.
  Buffer.from(target.buffer, target.byteOffset + to, length).fill(bytes);
}
