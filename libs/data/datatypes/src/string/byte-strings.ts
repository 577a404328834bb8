import type { ReadonlyChunkedString } from './chunked-string.ts';

/**
 * Two methods of Buffer that its types do not mention. They cost half as much as `write` and
 * `toString`.
 */
interface Latin1Methods {
  latin1Write(text: string, offset: number): number;
  latin1Slice(start: number, end: number): string;
}

export type Latin1Buffer = Buffer & Latin1Methods;

/** Up to this length, a loop over the characters is faster than a call into Node.js. */
const loopBytes = 24;

/** Writes a byte string at an offset. There must be room for it. */
export function writeText(bytes: Latin1Buffer, at: number, text: string): void {
  const { length } = text;
  if (length > loopBytes) bytes.latin1Write(text, at);
  else for (let i = 0; i < length; i++) bytes[at + i] = text.charCodeAt(i);
}

/**
 * The maximum length of a string in bytes: Redis's 512 MB minus 24, because V8's strings are
 * limited to that. It is a constant rather than V8's own limit, so that all nodes agree on any
 * version.
 */
export const stringBytesMax = 2 ** 29 - 24;

/** V8 copies shorter slices of a string. Longer slices refer to it. */
const sharedLengthMin = 13;

/**
 * The same string in its own memory. A slice of another string would keep all of that string alive.
 */
export function unshared(part: string): string {
  return part.length < sharedLengthMin ? part : Buffer.from(part, 'latin1').toString('latin1');
}

/** A string that lies among other bytes. */
export interface ByteRange {
  readonly bytes: Latin1Buffer;
  readonly from: number;
  readonly length: number;
}

/** A string in any form. */
export type ByteString = string | ByteRange | ReadonlyChunkedString;

const blockBytes = 64 * 1024;
const block = Buffer.alloc(blockBytes) as Latin1Buffer;

/** The byte at an index; 0 past the end. */
export function byteOf(value: ByteString, index: number): number {
  if (index >= value.length) return 0;
  if (typeof value === 'string') return value.charCodeAt(index);
  return 'from' in value ? (value.bytes[value.from + index] as number) : value.byteAt(index);
}

/** These bytes as a JavaScript string. They must exist. */
export function sliceOf(value: ByteString, from: number, to: number): string {
  if (typeof value === 'string' || !('from' in value)) return value.slice(from, to);
  return value.bytes.latin1Slice(value.from + from, value.from + to);
}

/**
 * The next bytes of a string from an index on, as many as are available at once: at least one if
 * `from` is before `end` and before the end of the string. They are valid until the next call and
 * must not be changed.
 */
export function blockOf(value: ByteString, from: number, end: number): Uint8Array {
  const to = Math.min(end, from + blockBytes, value.length);
  if (typeof value === 'string')
    return block.subarray(0, block.latin1Write(value.slice(from, to), 0));
  if (!('from' in value)) return value.blockAt(from, end);
  const { buffer, byteOffset } = value.bytes;
  return new Uint8Array(buffer, byteOffset + value.from + from, to - from);
}

/** Copies these bytes of a string to an offset, and zeros for those past its end. */
export function copyString(
  value: ByteString,
  from: number,
  to: number,
  target: Latin1Buffer,
  at: number,
): void {
  const end = Math.max(from, Math.min(to, value.length));
  const shift = at - from;
  if (end < to) target.fill(0, end + shift, to + shift);
  if (typeof value === 'string') return writeText(target, at, value.slice(from, end));
  for (let next = from; next < end;) {
    const bytes = blockOf(value, next, end);
    // `set` and `copy` may read shared memory byte by byte.
    target.fill(bytes, next + shift, next + shift + bytes.length);
    next += bytes.length;
  }
}

/** A string in one piece. It is valid as long as a block of {@link blockOf}. */
export function rangeOf(value: ByteString): ByteRange {
  if (typeof value !== 'string' && 'from' in value) return value;
  const { length } = value;
  const bytes = length <= blockBytes ? block : (Buffer.alloc(length) as Latin1Buffer);
  copyString(value, 0, length, bytes, 0);
  return { bytes, from: 0, length };
}
