import { unlimitedCapacity } from './limits.ts';
import type { MemoryCapacity } from './limits.ts';

/** Writers go on, are slowed down, or are refused. Reports carry the position in this list. */
const pressures = ['none', 'backpressure', 'full'] as const;
export type Pressure = (typeof pressures)[number];

/** The leader reports on the cluster, and any other member on itself. */
export interface MemoryReport {
  readonly pressure: Pressure;
  /** A sentence that says who is full, and of what. It may be empty. */
  readonly cause: string;
  /** The member whose disk can take no more data. */
  readonly fullDisk: string | null;
  /** A full member that is not the leader tells how much data it can hold. */
  readonly capacity: MemoryCapacity | null;
  /** What commands may take on the sender. */
  readonly headroom: { ceiling: MemoryCapacity; freeBytes: number; isOnDisk: boolean } | undefined;
}

/** A room comes first, as this byte and four doubles. */
const capacityMark = 0x80;
const roomLength = 33;
/** The pressure may be followed by two doubles, and then by a full disk's member or a cause. */
const textOffset = 17;

export function encodeReport({
  pressure,
  cause,
  fullDisk,
  capacity,
  headroom,
}: MemoryReport): Buffer {
  const mark = pressures.indexOf(fullDisk === null ? pressure : 'full');
  const text = Buffer.from(fullDisk ?? cause);
  const isShort = capacity === null && text.length === 0;
  const parts = [isShort ? Buffer.of(mark) : part(mark, capacity ?? unlimitedCapacity), text];
  if (headroom)
    parts.unshift(
      part(capacityMark, headroom.ceiling, headroom.freeBytes, Number(headroom.isOnDisk)),
    );
  return Buffer.concat(parts);
}

function part(mark: number, { heapBytes, totalBytes }: MemoryCapacity, ...more: number[]): Buffer {
  const bytes = Buffer.alloc(textOffset + 8 * more.length, mark);
  [heapBytes, totalBytes, ...more].forEach((value, i) => bytes.writeDoubleLE(value, 1 + 8 * i));
  return bytes;
}

export function decodeReport(payload: Uint8Array): MemoryReport {
  const bytes = Buffer.from(payload);
  const start = bytes[0] === capacityMark ? roomLength : 0;
  const double = (at: number) => (at + 8 <= bytes.length ? bytes.readDoubleLE(at) : NaN);
  const areValid = (...offsets: number[]) => !offsets.map(double).some(Number.isNaN);
  const capacityAt = (at: number) => ({ heapBytes: double(at), totalBytes: double(at + 8) });
  const headroom = { ceiling: capacityAt(1), freeBytes: double(17), isOnDisk: double(25) === 1 };
  const text = bytes.toString('latin1', start + textOffset);
  const isDisk = /^\d{1,10}$/.test(text);
  return {
    pressure: isDisk ? 'none' : (pressures[bytes[start] ?? 0] ?? 'none'),
    // It becomes a part of an error line.
    cause: /^Member [ -~]{1,300}$/.test(text) ? text : '',
    fullDisk: isDisk ? text : null,
    capacity: !isDisk && areValid(start + 1, start + 9) ? capacityAt(start + 1) : null,
    headroom: start > 0 && areValid(1, 9, 17, 25) ? headroom : undefined,
  };
}

/** Makes a figure fit for a report or the log, where the largest integer stands for no limit. */
export function wholeBytes(bytes: number): number {
  return Math.max(0, Math.min(Math.floor(bytes), Number.MAX_SAFE_INTEGER));
}

/** Whether a room has changed too little to be reported or logged again. */
export function isNear(bytes: number, formerBytes: number, reservedBytes = 0): boolean {
  // Some commands are refused only when nothing at all is left.
  const seemsUsedUp = formerBytes <= reservedBytes;
  if (seemsUsedUp !== (bytes === 0)) return false;
  const tolerance = Math.max(256 * 1024, Math.min(bytes, formerBytes) / 32);
  return Math.abs(bytes - formerBytes) + reservedBytes <= tolerance;
}
