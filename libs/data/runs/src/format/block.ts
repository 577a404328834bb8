import { copyBytes, noBytes } from '../records/bytes.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import { compare } from '../records/record-view.ts';
import type { Position, RecordView } from '../records/record-view.ts';
import { checksumBytes } from './checksum.ts';

/** The most that a record takes beside its key and value. */
export const recordHeadBytesMax = 9 + 5 + 5;
const stepMax = 2 ** 48;
const recordBytesMin = 3;
const paddingMark = 0x80;

/**
 * Writes a record into a block and returns its end. Three varints precede key and value: the step
 * from the previous place plus 1 (or 0 and the place as a double), the length of the key, and the
 * length of the value plus 1 (or 0 for a tombstone).
 */
export function writeRecord(bytes: Buffer, at: number, record: Position, previous: number): number {
  const { place, keyFrom, from, to } = record;
  const step = place - previous;
  if (step >= 0 && step < stepMax && Math.floor(step) === step && previous + step === place) {
    at = writeVarint(bytes, at, step + 1);
  } else {
    bytes[at] = 0;
    at = bytes.writeDoubleLE(place, at + 1);
  }
  at = writeVarint(bytes, at, from - keyFrom);
  at = writeVarint(bytes, at, record.isTombstone ? 0 : to - from + 1);
  copyBytes(record.bytes, keyFrom, to, bytes, at);
  return at + to - keyFrom;
}

/**
 * Fills the rest of a block. The first two bytes are a zero in a form that no varint has. Less room
 * than that of the smallest record needs no mark.
 */
export function writePadding(bytes: Buffer, from: number, to: number): void {
  bytes.fill(0, from, to);
  if (to > from) bytes[from] = paddingMark;
}

function writeVarint(bytes: Buffer, at: number, value: number): number {
  for (; value > 0x7fffffff; value = Math.floor(value / 128)) bytes[at++] = (value & 127) | 128;
  let rest = value | 0;
  for (; rest > 127; rest >>= 7) bytes[at++] = rest | 128;
  bytes[at] = rest;
  return at + 1;
}

/** Reads the records of a block whose checksum has been verified. */
export class BlockReader {
  #bytes = noBytes;
  #at = 0;
  #end = 0;
  #place = 0;

  /** The range includes the checksum. */
  open(bytes: Latin1Buffer, from: number, to: number): void {
    this.#bytes = bytes;
    this.#at = from;
    this.#end = to - checksumBytes;
    this.#place = 0;
  }

  /** Points the view at the next record, if there is one. */
  next(view: RecordView): boolean {
    if (this.#at + recordBytesMin > this.#end) return false;
    if (this.#bytes[this.#at] === paddingMark && this.#bytes[this.#at + 1] === 0) {
      // The next block may overwrite these bytes before the caller asks again.
      this.#at = this.#end;
      return false;
    }
    const step = this.#varint();
    if (step > 0) this.#place += step - 1;
    else {
      this.#place = this.#bytes.readDoubleLE(this.#at);
      this.#at += 8;
    }
    const keyLength = this.#varint() | 0;
    const length = this.#varint() | 0;
    view.place = this.#place;
    view.bytes = this.#bytes;
    view.keyFrom = this.#at;
    view.from = this.#at + keyLength;
    view.isTombstone = length === 0;
    this.#at = view.to = length === 0 ? view.from : view.from + length - 1;
    return true;
  }

  /** Points the view at the target, if the block has it, and lets go of the block. */
  find(target: Position, view: RecordView): boolean {
    let order = -1;
    while (order < 0 && this.next(view)) order = compare(view, target);
    this.open(noBytes, 0, 0);
    return order === 0;
  }

  #varint(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.#at++] as number;
    if (byte < 128) return byte;
    let value = byte & 127;
    for (let scale = 128; byte > 127; scale *= 128) {
      byte = bytes[this.#at++] as number;
      value += (byte & 127) * scale;
    }
    return value;
  }
}
