/**
 * Buffer's own method. It has been public since Node.js 0.x, but the type definitions for version
 * 20 lack it.
 */
interface Latin1Sliceable {
  latin1Slice(start: number, end: number): string;
}

/** Looking it up at each call measures slower. */
const { latin1Slice } = Buffer.prototype as Latin1Sliceable;

/** Codes past the end of the bytes are undefined. */
const text = String.fromCharCode as (...codes: (number | undefined)[]) => string;

/**
 * A copy of bytes `[start, end)` as a byte string: one character per byte. It does not keep the
 * buffer alive.
 *
 * Most arguments are short. For them, the call into Node.js took 70 ns regardless of the length, as
 * long as everything else in the parser. V8 creates a string from a fixed number of character codes
 * within JavaScript, which takes 7 to 45 ns. All lengths share their reads, because a switch with
 * its own reads in each case is slow to compile, and V8 compiles again for each new length.
 */
export function byteString(bytes: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length < 1 || length > 20) return latin1Slice.call(bytes, start, end);
  const a = bytes[start];
  if (length === 1) return text(a);
  const b = bytes[start + 1];
  if (length === 2) return text(a, b);
  const c = bytes[start + 2];
  if (length === 3) return text(a, b, c);
  const d = bytes[start + 3];
  if (length === 4) return text(a, b, c, d);
  const e = bytes[start + 4];
  if (length === 5) return text(a, b, c, d, e);
  const f = bytes[start + 5];
  if (length === 6) return text(a, b, c, d, e, f);
  const g = bytes[start + 6];
  if (length === 7) return text(a, b, c, d, e, f, g);
  const h = bytes[start + 7];
  if (length === 8) return text(a, b, c, d, e, f, g, h);
  const i = bytes[start + 8];
  if (length === 9) return text(a, b, c, d, e, f, g, h, i);
  const j = bytes[start + 9];
  if (length === 10) return text(a, b, c, d, e, f, g, h, i, j);
  const k = bytes[start + 10];
  if (length === 11) return text(a, b, c, d, e, f, g, h, i, j, k);
  const l = bytes[start + 11];
  if (length === 12) return text(a, b, c, d, e, f, g, h, i, j, k, l);
  const m = bytes[start + 12];
  if (length === 13) return text(a, b, c, d, e, f, g, h, i, j, k, l, m);
  const n = bytes[start + 13];
  if (length === 14) return text(a, b, c, d, e, f, g, h, i, j, k, l, m, n);
  const o = bytes[start + 14];
  if (length === 15) return text(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o);
  const p = bytes[start + 15];
  if (length === 16) return text(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p);
  const q = bytes[start + 16];
  if (length === 17) return text(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q);
  const r = bytes[start + 17];
  if (length === 18) return text(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r);
  const s = bytes[start + 18];
  if (length === 19) return text(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s);
  const t = bytes[start + 19];
  return text(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t);
}

/** Works like {@link byteString} on a view. */
export function byteStringOfView(view: DataView, start: number, end: number): string {
  // Node.js takes any view of memory in the place of a Buffer, but other runtimes may not.
  let bytes = buffersOfViews.get(view);
  if (bytes === undefined) {
    bytes = Buffer.from(view.buffer, view.byteOffset, view.byteLength);
    buffersOfViews.set(view, bytes);
  }
  return byteString(bytes, start, end);
}

const buffersOfViews = new WeakMap<DataView, Buffer>();
