import { StorageError } from '@kiwi/kernel';
import type { Latin1Buffer } from '../arena/bytes.ts';
import {
  entryEnd,
  entryHeaderBytes,
  isValidInline,
  kindAt,
  longKey,
  valueStart,
} from '../entries/entry.ts';

/** Thrown while a page is read. The loader catches it and adds the page's name. */
export class MalformedPage extends Error {}

/** Thrown for the format of another release. The data is not damaged. */
export class UnknownFormat extends Error {}

/** Bytes to read per step. */
const stepBytes = 64 * 1024;

/**
 * Reads what a `PageWriter` wrote. Throws {@link MalformedPage} instead of reading past the end.
 */
export class PageReader {
  readonly #buffer: Latin1Buffer;
  #at = 0;
  #pauseAt = stepBytes;

  constructor(bytes: Uint8Array) {
    this.#buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength) as Latin1Buffer;
  }

  get bytes(): Latin1Buffer {
    return this.#buffer;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#buffer.length;
  }

  /** Whether other work should get a turn. True once per stretch of bytes. */
  get isPauseDue(): boolean {
    if (this.#at < this.#pauseAt) return false;
    this.#pauseAt = this.#at + stepBytes;
    return true;
  }

  byte(): number {
    if (this.#at >= this.#buffer.length) throw new MalformedPage('it ends too early');
    return this.#buffer[this.#at++] as number;
  }

  integer(): number {
    let value = 0;
    let scale = 1;
    for (;;) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (value > Number.MAX_SAFE_INTEGER) throw new MalformedPage('a number is out of range');
      if (byte < 0x80) return value;
      scale *= 0x80;
    }
  }

  double(): number {
    const at = this.#take(8);
    return this.#buffer.readDoubleLE(at);
  }

  /**
   * Skips an entry of a slot part whose first byte was already read. Returns its offset in `bytes`.
   */
  entry(): number {
    const start = this.#at - 1;
    this.#take(entryHeaderBytes - 1);
    const length = entryEnd(this.#buffer, start) - this.#at;
    if (this.#buffer[start + 1] === longKey) throw new MalformedPage('a key is too long');
    this.#take(length);
    const from = valueStart(this.#buffer, start);
    if (isValidInline(kindAt(this.#buffer, start), this.#buffer, from, this.#at)) return start;
    throw new MalformedPage('a value has the wrong form');
  }

  /** The bytes that were not read yet. */
  rest(): Uint8Array {
    return this.#buffer.subarray(this.#take(this.#buffer.length - this.#at));
  }

  string(): string {
    const length = this.integer();
    const at = this.#take(length);
    return this.#buffer.latin1Slice(at, at + length);
  }

  #take(length: number): number {
    const at = this.#at;
    if (length > this.#buffer.length - at) throw new MalformedPage('it ends too early');
    this.#at = at + length;
    return at;
  }
}

/** Turns an error of a page reader into one that names the page. Returns other errors unchanged. */
export function namedPageError(what: string, error: unknown): unknown {
  const isOfAnotherRelease = error instanceof UnknownFormat;
  if (!(error instanceof MalformedPage) && !isOfAnotherRelease) return error;
  return new StorageError(
    isOfAnotherRelease ? 'KIWI_STORAGE_FORMAT' : 'KIWI_CHECKPOINT_MALFORMED',
    `The checkpoint cannot be read: ${what}: ${error.message}.`,
    { cause: error, details: { what } },
  );
}
