import { writeText } from '../string/byte-strings.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import type { RecordBytes } from './element-store.ts';

/** The most that {@link RecordWriter.number} writes. */
export const numberBytesMax = 9;
/** Integers below this are varints. */
const shortEnd = 2 ** 49;

const scratch = Buffer.allocUnsafeSlow(16 * 1024) as Latin1Buffer;

/** Builds the content of a record. It is valid until the next writer is made. */
export class RecordWriter implements RecordBytes {
  readonly bytes: Latin1Buffer;
  readonly from = 0;
  to = 0;

  constructor(bytesMax: number) {
    this.bytes =
      bytesMax <= scratch.length ? scratch : (Buffer.allocUnsafeSlow(bytesMax) as Latin1Buffer);
  }

  /** An integer from 0 on is a varint of itself plus 1. Any other number is 0 and a double. */
  number(value: number): this {
    const { bytes } = this;
    if (!(value >= 0 && value < shortEnd && Number.isInteger(value)) || Object.is(value, -0)) {
      bytes[this.to] = 0;
      this.to = bytes.writeDoubleLE(value, this.to + 1);
      return this;
    }
    let rest = value + 1;
    for (; rest > 0x7fffffff; rest = Math.floor(rest / 128)) bytes[this.to++] = (rest & 127) | 128;
    for (; rest > 127; rest >>= 7) bytes[this.to++] = (rest & 127) | 128;
    bytes[this.to++] = rest;
    return this;
  }

  /** Writes the bytes of a text, without its length. */
  text(text: string): this {
    writeText(this.bytes, this.to, text);
    this.to += text.length;
    return this;
  }
}

/** Reads what a {@link RecordWriter} wrote. The store has verified the bytes. */
export class RecordReader {
  private readonly bytes: Latin1Buffer;
  private readonly to: number;
  private at: number;

  constructor({ bytes, from, to }: RecordBytes) {
    this.bytes = bytes;
    this.at = from;
    this.to = to;
  }

  get isAtEnd(): boolean {
    return this.at >= this.to;
  }

  number(): number {
    const { bytes } = this;
    let byte = bytes[this.at++] as number;
    if (byte === 0) return bytes.readDoubleLE((this.at += 8) - 8);
    let value = byte & 127;
    for (let scale = 128; byte > 127; scale *= 128) {
      byte = bytes[this.at++] as number;
      value += (byte & 127) * scale;
    }
    return value - 1;
  }

  text(length: number): string {
    return length === 0 ? '' : this.bytes.latin1Slice(this.at, (this.at += length));
  }
}
