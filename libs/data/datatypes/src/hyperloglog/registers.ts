import { registerCount } from './cardinality.ts';

/** The registers of a counter cannot be read. */
export class CorruptHyperLogLog extends Error {}

/** Bits per register. */
const registerBits = 6;
const registerMask = 63;

/** The length of all registers in bytes. */
export const denseBytes = (registerCount * registerBits) / 8;

/**
 * Reads a register of 6 bits. Register 0 is in the lowest bits of the first byte, and `start` is
 * the offset of the registers.
 */
export function denseRegister(bytes: Uint8Array, start: number, index: number): number {
  const bit = index * registerBits;
  const at = start + (bit >>> 3);
  const shift = bit & 7;
  const next = shift > 2 ? (bytes[at + 1] as number) : 0;
  return (((bytes[at] as number) | (next << 8)) >>> shift) & registerMask;
}

export function setDenseRegister(
  bytes: Uint8Array,
  start: number,
  index: number,
  value: number,
): void {
  const bit = index * registerBits;
  const at = start + (bit >>> 3);
  const shift = bit & 7;
  bytes[at] = ((bytes[at] as number) & ~(registerMask << shift)) | (value << shift);
  if (shift <= 2) return;
  const rest = 8 - shift;
  bytes[at + 1] = ((bytes[at + 1] as number) & ~(registerMask >>> rest)) | (value >>> rest);
}

/** Visits the dense registers that are not 0. It skips four empty ones at a time. */
export function forEachDenseValue(
  bytes: Uint8Array,
  start: number,
  visit: (index: number, value: number) => void,
): void {
  for (let first = 0, at = start; first < registerCount; first += 4, at += 3) {
    if (bytes[at] === 0 && bytes[at + 1] === 0 && bytes[at + 2] === 0) continue;
    for (let index = first; index < first + 4; index++) {
      const value = denseRegister(bytes, start, index);
      if (value > 0) visit(index, value);
    }
  }
}

/**
 * Redis's sparse form of the registers is a list of runs. A byte 00nnnnnn means n + 1 zeros (ZERO).
 * 01nnnnnn with a second byte for the lower bits means up to 16,384 zeros (XZERO). The byte
 * 1vvvvvnn means that n + 1 registers have the value v + 1 (VAL).
 */
const sparseValueMax = 32;
const zeroRunMax = 64;
const valueRunMax = 4;

/** Flags that distinguish the kinds of runs. */
const valueFlag = 0x80;
const longZeroFlag = 0x40;

/** The number of runs after a change that may be merged. */
const mergedRuns = 5;

/** The result of {@link SparseRegisters.raise}. */
export type SparseOutcome = 'unchanged' | 'changed' | 'too large' | 'corrupt';

/** The length of a run by its first byte, or 0 for XZERO. A branch would often be mispredicted. */
const shortRunLengths = Uint8Array.from({ length: 256 }, (_, byte) => {
  if ((byte & valueFlag) !== 0) return (byte & 3) + 1;
  return (byte & longZeroFlag) === 0 ? byte + 1 : 0;
});

/** The number of registers in the run at this offset. Bytes from `limit` on count as zeros. */
export function runLength(bytes: Uint8Array, at: number, limit = bytes.length): number {
  const byte = bytes[at] as number;
  const length = shortRunLengths[byte] as number;
  if (length > 0) return length;
  return (((byte & 0x3f) << 8) | (at + 1 < limit ? (bytes[at + 1] as number) : 0)) + 1;
}

/**
 * Visits the runs whose registers are not 0. Throws unless the runs cover exactly all registers.
 * @param limit see {@link runLength}
 */
export function forEachValueRun(
  bytes: Uint8Array,
  start: number,
  end: number,
  visit: (first: number, count: number, value: number) => void,
  limit = end,
): void {
  let first = 0;
  for (let at = start; at < end; at += runBytes(bytes[at] as number)) {
    const value = runValue(bytes[at] as number);
    const count = runLength(bytes, at, limit);
    if (first + count > registerCount) throw new CorruptHyperLogLog();
    if (value > 0) visit(first, count, value);
    first += count;
  }
  if (first !== registerCount) throw new CorruptHyperLogLog();
}

/** The value of a run's registers. */
export function runValue(byte: number): number {
  return (byte & valueFlag) === 0 ? 0 : ((byte >>> 2) & 0x1f) + 1;
}

/** The number of bytes of a run. */
export function runBytes(byte: number): number {
  return (byte & 0xc0) === longZeroFlag ? 2 : 1;
}

/** The sparse form of a counter without elements. */
export function emptySparse(): Uint8Array {
  return Uint8Array.of(longZeroFlag | ((registerCount - 1) >>> 8), (registerCount - 1) & 0xff);
}

/** Runs in a buffer with spare room, changed in place. */
export class SparseRegisters {
  readonly bytes: Buffer;
  /** The offset of the first run in the buffer. */
  readonly start: number;
  /** The end of the runs. */
  end: number;

  constructor(bytes: Buffer, start: number, end: number) {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }

  /**
   * Raises a register unless its value is already as large. Returns `too large`, without a change,
   * if the sparse form cannot hold the value or the runs would exceed `bytesMax`. The resulting
   * runs equal those of Redis.
   */
  raise(index: number, value: number, bytesMax: number): SparseOutcome {
    if (value > sparseValueMax) return 'too large';
    const { bytes, end } = this;
    let at = this.start;
    let before = -1;
    let first = 0;
    let length = 0;
    while (at < end) {
      let next = at + 1;
      length = shortRunLengths[bytes[at] as number] as number;
      if (length === 0) {
        length = runLength(bytes, at);
        next++;
      }
      if (index < first + length) break;
      before = at;
      at = next;
      first += length;
    }
    if (at >= end) return 'corrupt';
    const byte = bytes[at] as number;
    const old = runValue(byte);
    if (old >= value) return 'unchanged';
    if (length === 1 && runBytes(byte) === 1) {
      bytes[at] = valueRun(value, 1);
    } else {
      const last = first + length - 1;
      const runs = [...run(old, index - first), valueRun(value, 1), ...run(old, last - index)];
      const oldBytes = runBytes(byte);
      const growth = runs.length - oldBytes;
      if (growth > 0 && this.end + growth > bytesMax) return 'too large';
      bytes.copyWithin(at + runs.length, at + oldBytes, this.end);
      bytes.set(runs, at);
      this.end += growth;
    }
    this.merge(before < 0 ? this.start : before);
    return 'changed';
  }

  /** Joins neighbouring runs with the same value, starting at a run. */
  private merge(from: number): void {
    const { bytes } = this;
    let at = from;
    for (let runs = 0; runs < mergedRuns && at < this.end; runs++) {
      const byte = bytes[at] as number;
      const next = at + 1 < this.end ? (bytes[at + 1] as number) : 0;
      const length = (byte & 3) + (next & 3) + 2;
      if ((byte & valueFlag) === 0) {
        at += runBytes(byte);
      } else if (runValue(byte) === runValue(next) && length <= valueRunMax) {
        bytes[at + 1] = valueRun(runValue(byte), length);
        bytes.copyWithin(at, at + 1, this.end);
        this.end--;
      } else {
        at++;
      }
    }
  }
}

function valueRun(value: number, length: number): number {
  return valueFlag | ((value - 1) << 2) | (length - 1);
}

/** The bytes of a run; none if it is empty. */
function run(value: number, length: number): number[] {
  if (length === 0) return [];
  if (value > 0) return [valueRun(value, length)];
  if (length <= zeroRunMax) return [length - 1];
  return [longZeroFlag | ((length - 1) >>> 8), (length - 1) & 0xff];
}
