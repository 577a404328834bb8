import { bufferBytes } from '@kiwi/datatypes';

const chunkShift = 12;
const chunkLength = 1 << chunkShift;
const chunkMask = chunkLength - 1;
const firstLength = 16;

/** Stands for every chunk that holds only zeros. Nobody writes to it. */
const zeros = new Int32Array(chunkLength);

/**
 * An endless array of 32-bit integers that begin as 0. It grows in chunks, so it never copies
 * much, and it gives a chunk back when that holds only zeros again.
 */
export class Column {
  private readonly chunks: Int32Array[] = [];
  /** How many entries of each chunk are not 0. */
  private readonly counts: number[] = [];
  private chunkBytes = 0;

  get bytes(): number {
    return 150 + 20 * this.chunks.length + this.chunkBytes;
  }

  get(index: number): number {
    const number = index >>> chunkShift;
    if (number >= this.chunks.length) return 0;
    const chunk = this.chunks[number] as Int32Array;
    const at = index & chunkMask;
    return at < chunk.length ? (chunk[at] as number) : 0;
  }

  set(index: number, value: number): void {
    const before = this.get(index);
    if (before === value) return;
    const number = index >>> chunkShift;
    const at = index & chunkMask;
    if (before === 0) {
      this.makeRoom(number, at);
      (this.counts[number] as number)++;
    }
    (this.chunks[number] as Int32Array)[at] = value;
    // The first chunk stays, or an index of one document would allocate at every write.
    if (value === 0 && --(this.counts[number] as number) === 0 && number > 0) {
      this.replace(number, zeros);
    }
  }

  private makeRoom(number: number, at: number): void {
    while (this.chunks.length <= number) {
      this.chunks.push(zeros);
      this.counts.push(0);
    }
    const chunk = this.chunks[number] as Int32Array;
    if (chunk !== zeros && at < chunk.length) return;
    let length = number === 0 ? firstLength : chunkLength;
    while (length <= at) length *= 2;
    const larger = new Int32Array(length);
    if (chunk !== zeros) larger.set(chunk);
    this.replace(number, larger);
  }

  private replace(number: number, chunk: Int32Array): void {
    this.chunkBytes += bytesOf(chunk) - bytesOf(this.chunks[number] as Int32Array);
    this.chunks[number] = chunk;
  }
}

function bytesOf(chunk: Int32Array): number {
  return chunk === zeros ? 0 : bufferBytes(chunk.byteLength);
}

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

/** A column of doubles. It keeps their halves, so that V8 sees one type of array in `Column`. */
export class DoubleColumn {
  private readonly column = new Column();

  get bytes(): number {
    return this.column.bytes;
  }

  get(index: number): number {
    halves[0] = this.column.get(2 * index);
    halves[1] = this.column.get(2 * index + 1);
    return double[0] as number;
  }

  set(index: number, value: number): void {
    double[0] = value;
    this.column.set(2 * index, halves[0] as number);
    this.column.set(2 * index + 1, halves[1] as number);
  }
}
