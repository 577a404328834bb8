import { batchHeaderBytes, formatVersion } from './batch-header.ts';

/**
 * An entry that sets the log's clock back to the leader's. It has the layout of a batch without
 * commands and origin. The leader appends it on its own, and it may be lost.
 */
const kindClock = 2;

/** @param nowMs the leader's clock */
export function encodeClockEntry(nowMs: number): Buffer {
  const entry = Buffer.alloc(batchHeaderBytes);
  entry[0] = formatVersion;
  entry[1] = kindClock;
  entry.writeDoubleLE(nowMs, 8);
  return entry;
}

export function isClockEntry(entry: Buffer): boolean {
  return entry[1] === kindClock && entry[0] === formatVersion && entry.length === batchHeaderBytes;
}

export function readClockEntry(entry: Buffer): number {
  return entry.readDoubleLE(8);
}
