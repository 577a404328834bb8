import { writeText } from '@kiwi/datatypes';
import { copyBytes, viewOf } from '../arena/bytes.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';

/** The version of the page format. It is the first byte of each page. */
export const pageVersion = 3;

/** The second byte of a page: whether further chunks follow. */
const moreChunks = 0;
export const lastChunk = 1;

export const pageHeaderBytes = 2;

/** A page ends after the entry that makes it longer than this. */
export const chunkBytes = 256 * 1024;

/**
 * Longer strings are written in pieces. This is the most that one entry adds beyond `chunkBytes`.
 */
const shortStringBytes = 16 * 1024;

/**
 * Room for what one entry may write after a check of `isFull`: two short strings and their lengths.
 */
const slackBytes = 64 * 1024;

/**
 * Writes into a buffer that becomes a page when it is full. Callers check `isFull` before every
 * entry and yield until the page has been taken. That is why writing functions are generators.
 */
export class PageWriter {
  readonly #fullBytes: number;
  readonly #buffer: Latin1Buffer;
  readonly #view: DataView;
  #length = pageHeaderBytes;

  constructor(fullBytes = chunkBytes) {
    this.#fullBytes = fullBytes;
    this.#buffer = Buffer.allocUnsafeSlow(fullBytes + slackBytes) as Latin1Buffer;
    this.#view = viewOf(this.#buffer);
  }

  /** The bytes of the page so far, with its header. */
  get length(): number {
    return this.#length;
  }

  get isFull(): boolean {
    return this.#length >= this.#fullBytes;
  }

  byte(value: number): void {
    this.#buffer[this.#length++] = value;
  }

  /** Writes an integer from 0 to 2^53 as a varint, lowest seven bits first. */
  integer(value: number): void {
    let rest = value;
    while (rest >= 0x80) {
      this.#buffer[this.#length++] = (rest % 0x80) | 0x80;
      rest = rest < 2 ** 31 ? rest >>> 7 : Math.floor(rest / 0x80);
    }
    this.#buffer[this.#length++] = rest;
  }

  double(value: number): void {
    this.#length = this.#buffer.writeDoubleLE(value, this.#length);
  }

  /** Writes the length and bytes of a string that {@link isShort}. */
  string(value: string): void {
    this.integer(value.length);
    this.text(value);
  }

  /** Works like {@link string}, without the length. */
  text(value: string): void {
    writeText(this.#buffer, this.#length, value);
    this.#length += value.length;
  }

  /** Works like {@link raw}, and is faster for a few bytes. */
  copy(source: DataView, from: number, to: number): void {
    copyBytes(source, from, this.#view, this.#length, to - from);
    this.#length += to - from;
  }

  /** Writes bytes unchanged, at most 16 KiB. */
  raw(bytes: Buffer, from: number, to: number): void {
    if (from < to) this.#length += bytes.copy(this.#buffer, this.#length, from, to);
  }

  isShort(value: string): boolean {
    return value.length <= shortStringBytes;
  }

  /** Writes the length and bytes of a string of any length. */
  *longString(value: string): Generator<void, void, undefined> {
    this.integer(value.length);
    yield* this.bytes(value);
  }

  /** Writes the bytes of a string of any length. */
  *bytes(value: string): Generator<void, void, undefined> {
    let from = 0;
    while (from < value.length) {
      if (this.isFull) yield;
      const to = Math.min(value.length, from + this.#fullBytes - this.#length + 1);
      this.#length += this.#buffer.latin1Write(value.slice(from, to), this.#length);
      from = to;
    }
  }

  /** Returns what was written since the last call as a page. It is valid until the next write. */
  take(isLast: boolean): Uint8Array {
    this.#buffer[0] = pageVersion;
    this.#buffer[1] = isLast ? lastChunk : moreChunks;
    const page = this.#buffer.subarray(0, this.#length);
    this.#length = pageHeaderBytes;
    return page;
  }
}
