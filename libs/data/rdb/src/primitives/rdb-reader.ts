import { stringBytesMax } from '@kiwi/datatypes';
import { stringEncodings } from './rdb-writer.ts';

/** Thrown for an invalid payload. RESTORE replies with `Bad data format`. */
export class MalformedPayload extends Error {}

/** The result of `read`, or null if it meets a malformed payload. */
export function unlessMalformed<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof MalformedPayload) return null;
    throw error;
  }
}

/** Redis packs fewer elements together. They are unpacked only for a moment, and do not count. */
const usualPackedMax = 8192;
/** What an unpacked element takes until its value is built. A change needs a revision. */
const unpackedBytes = 56;

/** A reference of three bytes expands to at most this many. */
const lzfFactorMax = 264;

/** Decompresses LibLZF data: runs of literal bytes, and references to at most 8 KiB back. */
function lzfDecompress(packed: Uint8Array, length: number): Buffer {
  // A greater length is wrong, so allocate nothing for it.
  if (length > lzfFactorMax * packed.length || length > stringBytesMax) {
    throw new MalformedPayload('a string is too long');
  }
  // From Node.js's pool, which is many times faster. Only a buffer that is filled is returned.
  const bytes = Buffer.allocUnsafe(length);
  let at = 0;
  let i = 0;
  const next = () => {
    if (i >= packed.length) throw new MalformedPayload('a packed string ends too early');
    return packed[i++] as number;
  };
  while (i < packed.length) {
    const control = next();
    if (control < 32) {
      const count = control + 1;
      if (i + count > packed.length || at + count > length) throw new MalformedPayload('a run');
      for (const end = i + count; i < end;) bytes[at++] = packed[i++] as number;
      continue;
    }
    let count = control >> 5;
    if (count === 7) count += next();
    count += 2;
    let from = at - ((control & 0x1f) << 8) - next() - 1;
    if (from < 0 || at + count > length) throw new MalformedPayload('a reference');
    // Copy byte by byte, because a reference may overlap its own output.
    for (; count > 0; count--) bytes[at++] = bytes[from++] as number;
  }
  if (at !== length) throw new MalformedPayload('a packed string is too short');
  return bytes;
}

/**
 * Reads the output of an `RdbWriter` or of Redis. Throws `MalformedPayload` instead of reading past
 * the end.
 */
export class RdbReader {
  /** It is told the length of each string before that takes memory, and may throw. */
  onString: ((length: number) => void) | null = null;
  readonly #buffer: Buffer;
  #at = 0;
  readonly #end: number;

  /** @param end where the value ends and the footer begins */
  constructor(buffer: Buffer, end = buffer.length) {
    this.#buffer = buffer;
    this.#end = end;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  /** Tells `onString` of the last element that has come out of one of this reader's strings. */
  unpacked(elements: readonly string[]): void {
    if (elements.length > usualPackedMax)
      this.onString?.(unpackedBytes + (elements.at(-1) as string).length);
  }

  byte(): number {
    return this.#buffer[this.#take(1)] as number;
  }

  uint16(): number {
    return this.#buffer.readUInt16LE(this.#take(2));
  }

  uint32(): number {
    return this.#buffer.readUInt32LE(this.#take(4));
  }

  uint32BigEndian(): number {
    return this.#buffer.readUInt32BE(this.#take(4));
  }

  uint64(): bigint {
    return this.#buffer.readBigUInt64LE(this.#take(8));
  }

  int64(): bigint {
    return this.#buffer.readBigInt64LE(this.#take(8));
  }

  uint64BigEndian(): bigint {
    return this.#buffer.readBigUInt64BE(this.#take(8));
  }

  double(): number {
    return this.#buffer.readDoubleLE(this.#take(8));
  }

  /** A signed integer of up to 6 bytes. */
  signed(bytes: number): number {
    return this.#buffer.readIntLE(this.#take(bytes), bytes);
  }

  bytes(count: number): string {
    const at = this.#take(count);
    return this.#buffer.toString('latin1', at, at + count);
  }

  /** An unsigned number, exact up to 64 bits. */
  bigSize(): bigint {
    return BigInt(this.#unsigned());
  }

  /** A length or a count. */
  size(): number {
    const size = this.#unsigned();
    if (size > Number.MAX_SAFE_INTEGER) throw new MalformedPayload('a length is out of range');
    return Number(size);
  }

  /** A count of elements that each take at least one byte of the rest. Never 0. */
  count(): number {
    const count = this.size();
    if (count === 0 || count > this.remaining)
      throw new MalformedPayload('a count is out of range');
    return count;
  }

  string(): string {
    const first = this.#buffer[this.#at];
    if (first === undefined || first >> 6 !== 3 || this.remaining === 0) {
      const length = this.size();
      if (length <= this.remaining) this.onString?.(length);
      return this.bytes(length);
    }
    this.#at++;
    if (first !== stringEncodings.lzf) this.onString?.(0);
    switch (first) {
      case stringEncodings.int8:
        return String(this.signed(1));
      case stringEncodings.int16:
        return String(this.signed(2));
      case stringEncodings.int32:
        return String(this.signed(4));
      case stringEncodings.lzf: {
        const packed = this.size();
        const length = this.size();
        const at = this.#take(packed);
        this.onString?.(Math.min(length, lzfFactorMax * packed));
        return lzfDecompress(this.#buffer.subarray(at, at + packed), length).toString('latin1');
      }
      default:
        throw new MalformedPayload('a string of an unknown encoding');
    }
  }

  #unsigned(): number | bigint {
    const first = this.byte();
    if (first < 0x40) return first;
    if (first < 0x80) return ((first & 0x3f) << 8) | this.byte();
    if (first === 0x80) return this.uint32BigEndian();
    if (first === 0x81) return this.uint64BigEndian();
    throw new MalformedPayload('not a length');
  }

  #take(count: number): number {
    if (count > this.#end - this.#at) throw new MalformedPayload('it ends too early');
    const at = this.#at;
    this.#at += count;
    return at;
  }
}
