import { webAssembly } from '@kiwi/wasm';
import { kernelsOn, recordWords, rowsPerBlock } from './kernels.ts';
import type { Kernels } from './kernels.ts';

/** The most rows that one call of `multiply` gets, and the most blocks for one of `estimate`. */
export const [rowsPerCall, blocksPerCall] = [128, 32];

/** The places of three floats behind a row's bytes. They are those of a `ByteCopy`. */
export const [scaleWord, normWord, errorWord] = [0, 1, 2];

/** The addresses of what the kernels read and write. */
export const listAt = 0;
export const productsAt = listAt + 4 * rowsPerCall;
export const recordsAt = productsAt + 4 * rowsPerCall;
export const queryAt = recordsAt + 4 * recordWords * blocksPerCall;

const pageBytes = 65_536;

/** The sizes in the segments of one field. */
export class Layout {
  /** The padded number of dimensions. */
  readonly width: number;
  readonly rowBytes: number;
  /** It is 0 if the field keeps no bits. */
  readonly blockBytes: number;
  readonly blocksAt: number;

  constructor(width: number, hasBits: boolean) {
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

/**
 * Consecutive rows in a WebAssembly memory of their own. It never grows, because growing detaches a
 * buffer, after which V8 checks each access to every typed array of the process.
 */
export class Segment {
  readonly layout: Layout;
  /** The number of its first row in the field. */
  readonly first: number;
  readonly capacity: number;
  readonly kernels: Kernels;
  readonly bytes: Int8Array;
  readonly words: Int32Array;
  readonly floats: Float32Array;
  readonly #rowsAt: number;
  #query: Int8Array | null = null;

  /** Makes room for about `bytes` of rows, and at least for one block. */
  constructor(layout: Layout, first: number, bytes: number) {
    const blocks = Math.max(1, Math.floor(bytes / layout.bytesPerRow / rowsPerBlock));
    this.layout = layout;
    this.first = first;
    this.capacity = blocks * rowsPerBlock;
    this.#rowsAt = layout.blocksAt + blocks * layout.blockBytes;
    const pages = Math.ceil((this.#rowsAt + this.capacity * layout.rowBytes) / pageBytes);
    const memory = new webAssembly.Memory({ initial: pages, maximum: pages });
    this.kernels = kernelsOn(memory);
    this.bytes = new Int8Array(memory.buffer);
    this.words = new Int32Array(memory.buffer);
    this.floats = new Float32Array(memory.buffer);
  }

  get end(): number {
    return this.first + this.capacity;
  }

  rowAt(row: number): number {
    return this.#rowsAt + (row - this.first) * this.layout.rowBytes;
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
    const [bitsTo, bitsFrom] = [this.bitsAt(to), source.bitsAt(from)];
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
