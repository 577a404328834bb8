import type { RandomAccessFile, ReadableFile, WritableFile } from '@kiwi/checkpoint-storage';

/** The content of a file in memory. It keeps each write as a piece, so growing copies nothing. */
export class MemoryFile implements RandomAccessFile, ReadableFile, WritableFile {
  readonly #pieces: Buffer[] = [];
  /** The position at which each piece ends. */
  readonly #ends: number[] = [];

  constructor(pieces: readonly Uint8Array[] = []) {
    for (const piece of pieces) this.#append(piece);
  }

  get size(): number {
    return this.#ends.at(-1) ?? 0;
  }

  content(): Buffer {
    return Buffer.concat(this.#pieces);
  }

  async write(bytes: Uint8Array): Promise<void> {
    this.#append(bytes);
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    return this.readSync(target, position);
  }

  readSync(target: Uint8Array, position: number): number {
    let filled = 0;
    for (let index = this.#pieceAt(position); filled < target.length; index++) {
      const piece = this.#pieces[index];
      if (piece === undefined) break;
      filled += piece.copy(target, filled, position + filled - (this.#ends[index - 1] ?? 0));
    }
    return filled;
  }

  sync(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  closeSync(): void {
    // A file in memory has no descriptor.
  }

  /** Copies the bytes, because a writer may reuse its buffer. */
  #append(bytes: Uint8Array): void {
    this.#ends.push(this.size + bytes.length);
    this.#pieces.push(Buffer.from(bytes));
  }

  /** The index of the first piece that ends after the position. */
  #pieceAt(position: number): number {
    let [low, high] = [0, this.#ends.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#ends[middle] as number) <= position) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
