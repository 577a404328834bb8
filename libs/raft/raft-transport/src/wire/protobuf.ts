import { NetworkError } from '@kiwi/kernel';

/** Size of a value as a protobuf varint. For integers from 0 to 2^53 - 1. */
export function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

const bytesMin = 256;
const doublingBytesMax = 1024 * 1024;

/**
 * Writes protobuf into a buffer that it reuses for the next message. This saves an allocation and,
 * for payloads above 100 kB, most of the garbage collection. The result of `finish` is valid until
 * the next `begin`.
 */
export class ProtoWriter {
  readonly #keptBytesMax: number;
  #buffer: Buffer = Buffer.alloc(0);
  #position = 0;
  #shortStart = 0;

  /** @param keptBytesMax a buffer above this size is not kept. 0: every message gets its own. */
  constructor(keptBytesMax: number) {
    this.#keptBytesMax = keptBytesMax;
  }

  begin(): void {
    this.#position = 0;
    if (this.#buffer.length > this.#keptBytesMax) this.#buffer = Buffer.alloc(0);
  }

  finish(): Buffer {
    return this.#buffer.subarray(0, this.#position);
  }

  /** Makes room for `bytes` more. Call it before writing anything. */
  reserve(bytes: number): void {
    const needed = this.#position + bytes;
    if (needed <= this.#buffer.length) return;
    const doubled = Math.min(this.#buffer.length * 2, doublingBytesMax);
    const grown = Buffer.allocUnsafe(Math.max(needed, doubled, bytesMin));
    this.#buffer.copy(grown, 0, 0, this.#position);
    this.#buffer = grown;
  }

  /**
   * Writes a field with a number, or the length with which a nested message begins.
   * @param tag a field key below 128: number and wire type
   */
  number(tag: number, value: number): void {
    this.#buffer[this.#position++] = tag;
    this.varint(value);
  }

  double(tag: number, value: number): void {
    this.#buffer[this.#position] = tag;
    this.#position = this.#buffer.writeDoubleLE(value, this.#position + 1);
  }

  /**
   * Begins a message of up to 125 bytes, as the only field of another one, and makes room for it.
   * Each of the two lengths then takes one byte, so `endShort` can fill them in.
   */
  beginShort(outerTag: number, innerTag: number): void {
    this.reserve(129);
    this.#buffer[this.#position] = outerTag;
    this.#buffer[this.#position + 2] = innerTag;
    this.#shortStart = this.#position += 4;
  }

  endShort(): void {
    const bytes = this.#position - this.#shortStart;
    this.#buffer[this.#shortStart - 3] = bytes + 2;
    this.#buffer[this.#shortStart - 1] = bytes;
  }

  bytes(tag: number, bytes: Uint8Array): void {
    this.number(tag, bytes.length);
    this.raw(bytes);
  }

  varint(value: number): void {
    let rest = value;
    while (rest >= 2 ** 31) {
      this.#buffer[this.#position++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    while (rest >= 128) {
      this.#buffer[this.#position++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.#buffer[this.#position++] = rest;
  }

  /** Writes bytes without a length. */
  raw(bytes: Uint8Array): void {
    this.#buffer.set(bytes, this.#position);
    this.#position += bytes.length;
  }
}

/** The value of a missing field of bytes. */
export const noBytes: Uint8Array = Buffer.alloc(0);

/**
 * Reads protobuf from a buffer. Throws NetworkError `KIWI_FRAME_UNREADABLE` when the buffer is
 * truncated or invalid.
 */
export class ProtoReader {
  readonly #buffer: Buffer;
  position = 0;

  constructor(buffer: Buffer) {
    this.#buffer = buffer;
  }

  /** Integers above 2^53 lose their low bits. */
  varint(): number {
    let value = 0;
    let scale = 1;
    for (let bytes = 0; bytes < 10; bytes++) {
      const byte = this.#buffer[this.position++];
      if (byte === undefined) break;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
      scale *= 128;
    }
    throw unreadable('a number without end');
  }

  double(): number {
    this.position += 8;
    if (this.position > this.#buffer.length) throw unreadable('a number without end');
    return this.#buffer.readDoubleLE(this.position - 8);
  }

  /** Reads a length, and returns the position where the data of this length ends. */
  end(): number {
    const end = this.varint() + this.position;
    if (end > this.#buffer.length) throw unreadable('a field beyond the end of the message');
    return end;
  }

  /** A view, not a copy. */
  bytes(): Buffer {
    const end = this.end();
    const bytes = this.#buffer.subarray(this.position, end);
    this.position = end;
    return bytes;
  }

  /** Skips the value of an unknown field. */
  skip(tag: number): void {
    switch (tag & 7) {
      case 0:
        this.varint();
        return;
      case 1:
        this.position += 8;
        return;
      case 2:
        this.position = this.end();
        return;
      case 5:
        this.position += 4;
        return;
      default:
        throw unreadable(`wire type ${tag & 7}`);
    }
  }

  seek(position: number): void {
    this.position = position;
  }

  slice(start: number, end: number): Buffer {
    return this.#buffer.subarray(start, end);
  }

  get isAtEnd(): boolean {
    return this.position >= this.#buffer.length;
  }
}

function unreadable(what: string): NetworkError {
  return new NetworkError('KIWI_FRAME_UNREADABLE', `unreadable frame: ${what}`);
}
