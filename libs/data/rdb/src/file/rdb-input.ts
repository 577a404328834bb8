import { stringBytesMax } from '@kiwi/datatypes';
import { Crc64 } from '../primitives/crc64.ts';
import { MalformedPayload, RdbReader } from '../primitives/rdb-reader.ts';
import { stringEncodings } from '../primitives/rdb-writer.ts';

/**
 * The bytes of a file that have arrived and are still needed. All methods return null or false, and
 * read nothing, while bytes are missing.
 */
export class RdbInput {
  #buffer: Buffer = Buffer.alloc(0);
  /** Where the bytes end. The buffer may have room after them. */
  #end = 0;
  #at = 0;
  /** The position of the buffer in the file. */
  #base = 0;
  /** The buffer holds everything from here on. */
  #kept = 0;
  #summed = 0;
  /** What compression has saved in the strings so far. */
  #savedBytes = 0;
  readonly #checksum = new Crc64();

  /** The position in the file. */
  get offset(): number {
    return this.#base + this.#at;
  }

  /** The position that the file would have if no string were compressed. */
  get expandedOffset(): number {
    return this.offset + this.#savedBytes;
  }

  /** Where the record that is being read begins. */
  get recordOffset(): number {
    return this.#base + this.#kept;
  }

  /** Adds a piece of the file, which must not change later. */
  feed(chunk: Uint8Array): void {
    this.#sum();
    const kept = this.#end - this.#kept;
    if (kept === 0) {
      this.#moveTo(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length), chunk.length);
      return;
    }
    if (this.#buffer.length - this.#end < chunk.length) {
      // Others may still use the bytes before, so nothing moves within a buffer.
      const larger = Buffer.allocUnsafeSlow(2 * (kept + chunk.length));
      this.#buffer.copy(larger, 0, this.#kept, this.#end);
      this.#moveTo(larger, kept);
    }
    this.#buffer.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Allows everything before the current position to go. */
  forget(): void {
    this.#kept = this.#at;
  }

  /** What was read since `forget`. */
  since(offset: number): Buffer {
    return this.#buffer.subarray(offset - this.#base, this.#at);
  }

  /** What has arrived after the current position. */
  rest(): Buffer {
    return this.#buffer.subarray(this.#at, this.#end);
  }

  /** The checksum of everything before the current position. */
  checksum(): bigint {
    this.#sum();
    return this.#checksum.value;
  }

  skip(bytes: number): boolean {
    if (this.#end - this.#at < bytes) return false;
    this.#at += bytes;
    return true;
  }

  byte(): number | null {
    return this.#at < this.#end ? (this.#buffer[this.#at++] as number) : null;
  }

  uint32(): number | null {
    return this.skip(4) ? this.#buffer.readUInt32LE(this.#at - 4) : null;
  }

  uint64(): bigint | null {
    return this.skip(8) ? this.#buffer.readBigUInt64LE(this.#at - 8) : null;
  }

  /** A length or another number, exact up to 64 bits. */
  size(): number | bigint | null {
    const first = this.#buffer[this.#at];
    if (first === undefined || this.#at >= this.#end) return null;
    if (first < 0x40) {
      this.#at++;
      return first;
    }
    const length = first < 0x80 ? 2 : first === 0x80 ? 5 : first === 0x81 ? 9 : 0;
    if (length === 0) throw new MalformedPayload('not a length');
    if (!this.skip(length)) return null;
    const at = this.#at - length;
    if (length === 2) return this.#buffer.readUInt16BE(at) & 0x3fff;
    if (length === 5) return this.#buffer.readUInt32BE(at + 1);
    return this.#buffer.readBigUInt64BE(at + 1);
  }

  /** Skips a string in any encoding. */
  skipString(): boolean {
    const start = this.#at;
    const first = this.#buffer[start];
    if (first === undefined || start >= this.#end) return false;
    if (first >> 6 !== 3) {
      const length = this.size();
      if (length !== null && this.skip(stringLength(length))) return true;
    } else if (first === stringEncodings.lzf) {
      this.#at++;
      const packed = this.size();
      const length = packed === null ? null : this.size();
      if (packed !== null && length !== null && this.skip(stringLength(packed))) {
        this.#savedBytes += Math.min(Math.max(0, Number(length) - Number(packed)), stringBytesMax);
        return true;
      }
    } else {
      if (first > stringEncodings.lzf) {
        throw new MalformedPayload('a string of an unknown encoding');
      }
      if (this.skip(1 + (1 << (first & 0x3f)))) return true;
    }
    this.#at = start;
    return false;
  }

  string(): string | null {
    const start = this.#at;
    if (!this.skipString()) return null;
    const first = this.#buffer[start] as number;
    if (first < 0x40) return this.#buffer.toString('latin1', start + 1, this.#at);
    return new RdbReader(this.#buffer.subarray(start, this.#at)).string();
  }

  #moveTo(buffer: Buffer, end: number): void {
    this.#base += this.#kept;
    this.#at -= this.#kept;
    this.#summed -= this.#kept;
    this.#kept = 0;
    this.#buffer = buffer;
    this.#end = end;
  }

  #sum(): void {
    this.#checksum.add(this.#buffer, this.#summed, this.#at);
    this.#summed = this.#at;
  }
}

/** Refuses a length that only damage explains, instead of waiting for the rest of the file. */
function stringLength(length: number | bigint): number {
  if (length > stringBytesMax) throw new MalformedPayload('a string is too long');
  return Number(length);
}
