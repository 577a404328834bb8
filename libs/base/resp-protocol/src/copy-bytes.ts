/** Up to this length, a loop is faster than making the views that a native copy needs. */
const loopBytesMax = 512;

/**
 * Copies between two areas that do not overlap. Doubles are the widest words that V8 moves without
 * an allocation. They keep their bits, except that JavaScript may change those of a NaN.
 */
export function copyBytes(
  source: DataView,
  from: number,
  target: DataView,
  to: number,
  length: number,
): void {
  if (length < 8 || length > loopBytesMax) return copyOtherwise(source, from, target, to, length);
  // The words from both ends may overlap in the middle, which spares a loop over single bytes.
  for (let low = 0, high = length - 8; low < high + 8; low += 8, high -= 8) {
    const first = source.getFloat64(from + low, true);
    const last = source.getFloat64(from + high, true);
    if (first !== first || last !== last) return copyOtherwise(source, from, target, to, length);
    target.setFloat64(to + low, first, true);
    target.setFloat64(to + high, last, true);
  }
}

/** It is a function of its own, so that V8 inlines the usual case. */
function copyOtherwise(
  source: DataView,
  from: number,
  target: DataView,
  to: number,
  length: number,
) {
  if (length <= loopBytesMax) {
    let i = 0;
    for (; i + 4 <= length; i += 4) target.setInt32(to + i, source.getInt32(from + i, true), true);
    for (; i < length; i++) target.setUint8(to + i, source.getUint8(from + i));
    return;
  }
  const bytes = new Uint8Array(source.buffer, source.byteOffset + from, length);
  // `set` and `copy` may move shared memory byte by byte.
  Buffer.from(target.buffer, target.byteOffset + to, length).fill(bytes);
}
