import { bufferBytes, grownArrayBytes, objectBytes } from '../memory/heap-bytes.ts';
import { PartList } from '../part/part-list.ts';
import type { NumberedPart } from '../part/part-list.ts';
import type { Part, PartedValue, PartTracker } from '../part/part.ts';

/** The bytes of a string per part; a power of two. */
export const chunkBytes = 8192;
/** Node.js keeps a text of this length outside the heap if it comes from a buffer. */
const externalBytesMin = 1024 * 1024;

/**
 * The bytes of a large string from `place * chunkBytes` on. Bytes past the string's end are zero.
 */
class StringChunk implements NumberedPart {
  index = 0;
  epoch = 0;
  captured: readonly unknown[] | null = null;
  readonly place: number;
  readonly bytes: Buffer;

  constructor(place: number) {
    this.place = place;
    this.bytes = Buffer.alloc(chunkBytes);
  }

  /** The bytes as a string without trailing zeros. */
  text(): string {
    const { bytes } = this;
    let end = chunkBytes;
    while (end > 0 && bytes[end - 1] === 0) end--;
    return bytes.toString('latin1', 0, end);
  }
}

/** The part of a large string that holds its length. */
class StringHeader implements NumberedPart {
  index = 0;
  epoch = 0;
  captured: readonly unknown[] | null = null;
}

/** Represents a chunk that contains only zeros. */
const zeros = Buffer.alloc(chunkBytes);
const zeroText = '\0'.repeat(chunkBytes);

/** Up to this length, a loop over the characters is faster than a call into Node.js. */
const loopBytes = 24;

/** Memory of the string with its list of parts, and of a chunk. */
const stringValueBytes = objectBytes(6) + objectBytes(4) + objectBytes(3) + 64;
const chunkMemoryBytes = objectBytes(5) + bufferBytes(chunkBytes) + 10;

/** The methods of {@link ChunkedString} that do not change it. */
export type ReadonlyChunkedString = Pick<
  ChunkedString,
  | 'type'
  | 'length'
  | 'memoryBytes'
  | 'heapBytes'
  | 'byteAt'
  | 'blockAt'
  | 'isGapAt'
  | 'slice'
  | 'toString'
  | 'clone'
  | 'contentOf'
> &
  Pick<ChunkedString, 'partCount' | 'isTracked' | 'parts' | 'partAt'>;

/**
 * A long Redis string that changes in place: APPEND, SETRANGE and SETBIT copy only the bytes they
 * write. Short strings are JavaScript strings.
 *
 * The bytes are in chunks of 8 KiB. A chunk of zeros that was never written does not exist, so a
 * bit far past the end costs no more than a near one. Part 0 holds the length. Every other part is
 * a chunk, in the order of creation. A string never gets shorter.
 */
export class ChunkedString implements PartedValue {
  readonly type = 'string' as const;
  countedBytes = 0;
  private bytes = 0;
  private readonly header = new StringHeader();
  /** Chunks by position: the offset in the string divided by the chunk length. */
  private readonly chunks: (StringChunk | null)[] = [];
  private readonly list = new PartList(this, () => null);

  constructor(text = '') {
    this.list.add(this.header);
    this.write(0, text);
  }

  /** Length in bytes. */
  get length(): number {
    return this.bytes;
  }

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    const { list, chunks } = this;
    return stringValueBytes + grownArrayBytes(chunks.length) + (list.count - 1) * chunkMemoryBytes;
  }

  /** The memory on this node. */
  get heapBytes(): number {
    return this.memoryBytes;
  }

  /** The byte at an index; 0 past the end. */
  byteAt(index: number): number {
    const chunk = this.chunks[Math.floor(index / chunkBytes)];
    return chunk ? (chunk.bytes[index % chunkBytes] as number) : 0;
  }

  /**
   * The bytes from an index on, up to `end` or the end of a chunk, whichever comes first: at least
   * one if `from` is before `end` and before the end of the string. The result is not a copy, so it
   * must not be kept or changed.
   */
  blockAt(from: number, end: number): Uint8Array {
    const chunk = this.chunks[Math.floor(from / chunkBytes)];
    const at = from % chunkBytes;
    const to = Math.min(chunkBytes, at + Math.min(end, this.bytes) - from);
    return (chunk ? chunk.bytes : zeros).subarray(at, to);
  }

  /** Whether the chunk with this index was never written, so that it has only zeros. */
  isGapAt(index: number): boolean {
    return !this.chunks[Math.floor(index / chunkBytes)];
  }

  /** Like a JavaScript string's `slice`, for non-negative indexes. */
  slice(from: number, end: number): string {
    const to = Math.min(end, this.bytes);
    if (from >= to) return '';
    const first = Math.floor(from / chunkBytes);
    const last = Math.floor((to - 1) / chunkBytes);
    const start = from % chunkBytes;
    const stop = ((to - 1) % chunkBytes) + 1;
    if (first === last) return this.textOf(first, start, stop);
    if (to - from >= externalBytesMin) return this.externalText(from, to);
    const pieces = [this.textOf(first, start, chunkBytes)];
    for (let place = first + 1; place < last; place++) {
      pieces.push(this.textOf(place, 0, chunkBytes));
    }
    pieces.push(this.textOf(last, 0, stop));
    return pieces.join('');
  }

  /** A string with gaps can be far longer than the heap, and a joined text would be on it. */
  private externalText(from: number, to: number): string {
    const bytes = Buffer.alloc(to - from);
    for (let at = from; at < to;) {
      const block = this.blockAt(at, to);
      if (block.buffer !== zeros.buffer) bytes.set(block, at - from);
      at += block.length;
    }
    return bytes.toString('latin1');
  }

  /** The whole string. Throws a RangeError if it is longer than a JavaScript string can be. */
  toString(): string {
    return this.slice(0, this.bytes);
  }

  /** Changes a byte. The string grows if the index is past its end. */
  setByte(index: number, value: number): void {
    const place = Math.floor(index / chunkBytes);
    if (value !== 0 || this.chunks[place]) {
      this.chunkForWrite(place).bytes[index % chunkBytes] = value;
    }
    this.growTo(index + 1);
  }

  /**
   * Overwrites bytes from an offset on. The string grows if necessary, and a gap is filled with
   * zeros.
   */
  write(offset: number, text: string): void {
    let from = 0;
    while (from < text.length) {
      const at = (offset + from) % chunkBytes;
      const count = Math.min(text.length - from, chunkBytes - at);
      const chunk = this.chunkForWrite(Math.floor((offset + from) / chunkBytes));
      if (count <= loopBytes) {
        for (let i = 0; i < count; i++) chunk.bytes[at + i] = text.charCodeAt(from + i);
      } else {
        chunk.bytes.write(
          count === text.length ? text : text.slice(from, from + count),
          at,
          'latin1',
        );
      }
      from += count;
    }
    if (text !== '') this.growTo(offset + text.length);
  }

  /** Works like {@link write}, for bytes. */
  writeBytes(offset: number, block: Uint8Array): void {
    let from = 0;
    while (from < block.length) {
      const at = (offset + from) % chunkBytes;
      const count = Math.min(block.length - from, chunkBytes - at);
      const chunk = this.chunkForWrite(Math.floor((offset + from) / chunkBytes));
      chunk.bytes.set(block.subarray(from, from + count), at);
      from += count;
    }
    if (block.length > 0) this.growTo(offset + block.length);
  }

  /** Extends the string with zeros to at least this length. */
  growTo(length: number): void {
    if (length <= this.bytes) return;
    this.list.willChange(this.header);
    this.bytes = length;
    const { chunks } = this;
    while (chunks.length * chunkBytes < length) chunks.push(null);
  }

  clone(): ChunkedString {
    const copy = new ChunkedString();
    for (let number = 1; number < this.list.count; number++) {
      const { place, bytes } = this.list.at(number) as StringChunk;
      copy.chunkForWrite(place).bytes.set(bytes);
    }
    copy.growTo(this.bytes);
    return copy;
  }

  get partCount(): number {
    return this.list.count;
  }

  get isTracked(): boolean {
    return this.list.isTracked;
  }

  trackBy(tracker: PartTracker): void {
    this.list.trackBy(tracker);
  }

  parts(): readonly Part[] {
    return this.list.all();
  }

  partAt(index: number): Part | undefined {
    return this.list.at(index);
  }

  /** The length; or a chunk's position and its bytes without trailing zeros. */
  contentOf(part: Part): readonly (number | string)[] {
    if (part === this.header) return [this.bytes];
    const chunk = part as StringChunk;
    return [chunk.place, chunk.text()];
  }

  /**
   * Restores a stored chunk of a new string. Chunks must come by number, from 1 on. Throws a
   * RangeError unless the chunk fits a string of this length.
   */
  restoreChunk(length: number, place: number, text: string): void {
    const offset = place * chunkBytes;
    if (this.chunks[place]) throw new RangeError('a chunk of a string comes twice');
    if (text.length > chunkBytes || offset >= length || offset + text.length > length) {
      throw new RangeError('a chunk lies behind the end of its string');
    }
    this.chunkForWrite(place).bytes.write(text, 0, 'latin1');
  }

  private textOf(place: number, start: number, stop: number): string {
    const chunk = this.chunks[place];
    if (chunk) return chunk.bytes.toString('latin1', start, stop);
    return stop - start === chunkBytes ? zeroText : zeroText.slice(start, stop);
  }

  /** The chunk at a position, to be changed by the caller. */
  private chunkForWrite(place: number): StringChunk {
    const { chunks } = this;
    let chunk = chunks[place];
    if (chunk) {
      this.list.willChange(chunk);
      return chunk;
    }
    chunk = new StringChunk(place);
    this.list.add(chunk);
    // One by one, because an array with holes, or one extended in one step, stays slow.
    while (chunks.length <= place) chunks.push(null);
    chunks[place] = chunk;
    return chunk;
  }
}
