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

/** A string in either form. */
export type ByteString = string | ReadonlyChunkedString;

const blockBytes = 64 * 1024;
const block = Buffer.alloc(blockBytes);

/** The byte at an index; 0 past the end. */
export function byteOf(value: ByteString, index: number): number {
  if (typeof value !== 'string') return value.byteAt(index);
  return index < value.length ? value.charCodeAt(index) : 0;
}

/**
 * The next bytes of a string from an index on, as many as are available at once: at least one if
 * `from` is before `end` and before the end of the string. They are valid until the next call and
 * must not be changed.
 */
export function blockOf(value: ByteString, from: number, end: number): Uint8Array {
  if (typeof value !== 'string') return value.blockAt(from, end);
  const to = Math.min(end, from + blockBytes, value.length);
  const length = block.write(value.slice(from, to), 0, 'latin1');
  return block.subarray(0, length);
}
