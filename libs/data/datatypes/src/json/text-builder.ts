import { jsonBytesMax, jsonTooLarge } from './json-limits.ts';

/** A piece that was made with `+` takes many times its length until it is joined. */
const piecesBytesMax = 16 * 1024;
/** Node.js keeps a string of this length outside V8's heap if it comes from a buffer. */
const heapBytesMax = 1024 * 1024;
const noBytes = Buffer.alloc(0);

/**
 * Joins many pieces of a byte string. With `+` alone, each piece would take 32 bytes until the end.
 * A long text takes no room on V8's heap, which may be full of the document that it describes.
 */
export class TextBuilder {
  /** The limit may be raised while the text grows. */
  bytesMax: number;
  /** The text consists of these three in this order. */
  #stored = noBytes;
  #joined = '';
  #pieces: string[] = [];
  #storedBytes = 0;
  #length = 0;

  constructor(bytesMax = jsonBytesMax) {
    this.bytesMax = bytesMax;
  }

  get length(): number {
    return this.#length;
  }

  /** Throws a `JsonSizeError` when the text gets too long. */
  add(piece: string): void {
    if (this.#length + piece.length > this.bytesMax) throw jsonTooLarge();
    if (piece.length >= heapBytesMax) this.#store();
    this.#length += piece.length;
    if (piece !== '') this.#pieces.push(piece);
    if (this.#length - this.#storedBytes - this.#joined.length < piecesBytesMax) return;
    this.#join();
    if (this.#length - this.#storedBytes >= heapBytesMax) this.#store();
  }

  addRepeated(piece: string, times: number): void {
    if (this.#length + piece.length * times > this.bytesMax) throw jsonTooLarge();
    if (piece.length * times < heapBytesMax) this.add(piece.repeat(times));
    else for (let i = 0; i < times; i++) this.add(piece);
  }

  text(): string {
    if (this.#storedBytes === 0) return this.#join();
    this.#store();
    return this.#stored.toString('latin1', 0, this.#length);
  }

  #join(): string {
    this.#joined += this.#pieces.join('');
    this.#pieces = [];
    return this.#joined;
  }

  #store(): void {
    if (this.#length > this.#stored.length) {
      // Pages that are never written take no memory, so generous steps only save copies.
      const larger = Buffer.allocUnsafe(Math.min(4 * this.#length, this.bytesMax));
      this.#stored.copy(larger, 0, 0, this.#storedBytes);
      this.#stored = larger;
    }
    this.#storedBytes += this.#stored.write(this.#join(), this.#storedBytes, 'latin1');
    this.#joined = '';
  }
}
