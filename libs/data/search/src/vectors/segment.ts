import { recordWords, rowsPerBlock } from './kernels.ts';
import type { Kernels } from './kernels.ts';
import { ownMemory, plainMemory } from './memories.ts';

/** The most rows that one call of `compare` gets, and the most blocks for one of `estimate`. */
export const rowsPerCall = 128;
export const blocksPerCall = 32;

/** The addresses of what the kernels read and write. A fixed list names consecutive rows. */
export const listAt = 0;
export const consecutiveAt = listAt + 4 * rowsPerCall;
export const recordsAt = consecutiveAt + 4 * rowsPerCall;
export const queryAt = recordsAt + 4 * recordWords * blocksPerCall;

/** Bounds on the bytes of rows in a segment. */
export interface SegmentSizes {
  readonly first: number;
  /** A segment up to this size needs no WebAssembly memory of its own. */
  readonly plain: number;
  /** The first segment is copied into larger ones up to this size. Then further segments follow. */
  readonly copied: number;
  readonly largest: number;
}

/** A memory takes gigabytes of addresses, so a field has few. A copy takes up to 1 ms. */
export const segmentSizes: SegmentSizes = {
  first: 12 << 10,
  plain: 1 << 20,
  copied: 3 << 20,
  largest: 256 << 20,
};

/** The sizes in the segments of one field. */
export class Layout {
  /** The padded number of dimensions. */
  readonly width: number;
  readonly rowBytes: number;
  /** It is 0 if the field keeps no bits. */
  readonly blockBytes: number;
  readonly blocksAt: number;
  readonly sizes: SegmentSizes;

  constructor(width: number, hasBits: boolean, sizes: SegmentSizes) {
    this.sizes = sizes;
    this.width = width;
    this.rowBytes = width + 16;
    this.blockBytes = hasBits ? rowsPerBlock * (width / 8 + 8) : 0;
    this.blocksAt = queryAt + 16 + 4 * width;
  }

  /** What a row takes, with its bits. */
  get bytesPerRow(): number {
    return this.rowBytes + this.blockBytes / rowsPerBlock;
  }
}

/** Consecutive rows in a memory of their own. */
export class Segment {
  readonly layout: Layout;
  /** The number of its first row in the field. */
  readonly first: number;
  readonly capacity: number;
  readonly kernels: Kernels;
  readonly bytes: Int8Array;
  readonly words: Int32Array;
  readonly floats: Float32Array;
  readonly doubles: Float64Array;
  readonly #rowsAt: number;
  #query: Int8Array | null = null;

  /** Makes room for about `bytes` of rows, and at least for one block. */
  constructor(layout: Layout, first: number, bytes: number) {
    const blocks = Math.max(1, Math.floor(bytes / layout.bytesPerRow / rowsPerBlock));
    this.layout = layout;
    this.first = first;
    this.capacity = blocks * rowsPerBlock;
    this.#rowsAt = layout.blocksAt + blocks * layout.blockBytes;
    const size = this.#rowsAt + this.capacity * layout.rowBytes;
    const memory =
      bytes <= layout.sizes.plain ? plainMemory(size, layout.blocksAt) : ownMemory(size);
    this.kernels = memory.kernels;
    this.bytes = new Int8Array(memory.buffer);
    this.words = new Int32Array(memory.buffer);
    this.floats = new Float32Array(memory.buffer);
    this.doubles = new Float64Array(memory.buffer);
    for (let row = 0; row < rowsPerCall; row++) {
      this.words[(consecutiveAt >> 2) + row] = row * layout.rowBytes;
    }
  }

  get end(): number {
    return this.first + this.capacity;
  }

  rowAt(row: number): number {
    return this.#rowsAt + (row - this.first) * this.layout.rowBytes;
  }

  /** The row at this address. */
  rowOf(address: number): number {
    return this.first + (address - this.#rowsAt) / this.layout.rowBytes;
  }

  blockAt(row: number): number {
    const { blocksAt, blockBytes } = this.layout;
    return blocksAt + Math.floor((row - this.first) / rowsPerBlock) * blockBytes;
  }

  /** The first row of the block at this address. */
  rowOfBlock(address: number): number {
    const { blocksAt, blockBytes } = this.layout;
    return this.first + ((address - blocksAt) / blockBytes) * rowsPerBlock;
  }

  /** The address of a row's first byte of bits. Each further one is `rowsPerBlock` bytes later. */
  bitsAt(row: number): number {
    return this.blockAt(row) + (row % rowsPerBlock);
  }

  /** The place of a row's offset in `floats`. Its factor is `rowsPerBlock` places later. */
  offsetWord(row: number): number {
    return (this.blockAt(row) + 2 * this.layout.width) / 4 + (row % rowsPerBlock);
  }

  /** Puts a query at `queryAt`. Queries take turns, so each does this before every call. */
  present(query: Int8Array): void {
    if (this.#query !== query) this.bytes.set(query, queryAt);
    this.#query = query;
  }

  copyRow(to: number, source: Segment, from: number): void {
    const { rowBytes, blockBytes, width } = this.layout;
    const start = source.rowAt(from);
    this.bytes.set(source.bytes.subarray(start, start + rowBytes), this.rowAt(to));
    if (blockBytes === 0) return;
    const bitsTo = this.bitsAt(to);
    const bitsFrom = source.bitsAt(from);
    for (let at = 0; at < 2 * width; at += rowsPerBlock) {
      this.bytes[bitsTo + at] = source.bytes[bitsFrom + at] as number;
    }
    for (const at of [0, rowsPerBlock]) {
      this.words[this.offsetWord(to) + at] = source.words[source.offsetWord(from) + at] as number;
    }
  }

  /** A segment of another size that has this one's rows before `end`. */
  resized(bytes: number, end: number): Segment {
    const other = new Segment(this.layout, this.first, bytes);
    const blocksEnd = this.blockAt(end + rowsPerBlock - 1);
    other.bytes.set(this.bytes.subarray(this.layout.blocksAt, blocksEnd), this.layout.blocksAt);
    other.bytes.set(this.bytes.subarray(this.#rowsAt, this.rowAt(end)), other.#rowsAt);
    return other;
  }
}
