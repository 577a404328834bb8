import { isLogFeature } from '@kiwi/commands';
import type { LogFeature } from '@kiwi/commands';
import { batchHeaderBytes, EntryFormatError, formatVersion } from './batch-header.ts';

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

/**
 * An entry that enables log features. It has the header of a batch without commands and origin,
 * followed by the names with spaces between them. The leader appends it on its own, and it may be
 * lost or repeated.
 */
const kindFeatures = 4;

/** @param nowMs the leader's clock */
export function encodeFeaturesEntry(features: readonly LogFeature[], nowMs: number): Buffer {
  const header = Buffer.alloc(batchHeaderBytes);
  header[0] = formatVersion;
  header[1] = kindFeatures;
  header.writeDoubleLE(nowMs, 8);
  return Buffer.concat([header, Buffer.from(features.join(' '), 'latin1')]);
}

export function isFeaturesEntry(entry: Buffer): boolean {
  return entry[1] === kindFeatures && entry[0] === formatVersion;
}

/** @throws EntryFormatError when this release lacks one of the features */
export function readFeaturesEntry(entry: Buffer): LogFeature[] {
  const names = entry.toString('latin1', batchHeaderBytes).split(' ');
  return names.map((name) => {
    if (isLogFeature(name)) return name;
    throw new EntryFormatError(
      `log entry enables the feature '${name}', which this release does not know`,
    );
  });
}

/**
 * An entry that steers the script that has paused. It has the layout of a batch without commands
 * and origin. The leader appends it on its own, and it may be lost.
 *
 *     offset  bytes  field
 *          8      8  timestamp, Unix ms, float64
 *         16      8  order, float64; a positive number kills the script with this number
 */
const kindScript = 3;

/**
 * `stop` ends the script because memory is full. A number kills the script with this number; see
 * `RunningScript`.
 */
export type ScriptOrder = 'continue' | 'stop' | number;

const continues = 0;
const stops = -1;

/** @param nowMs the leader's clock */
export function encodeScriptEntry(order: ScriptOrder, nowMs: number): Buffer {
  const entry = Buffer.alloc(batchHeaderBytes);
  entry[0] = formatVersion;
  entry[1] = kindScript;
  entry.writeDoubleLE(nowMs, 8);
  entry.writeDoubleLE(order === 'continue' ? continues : order === 'stop' ? stops : order, 16);
  return entry;
}

export function isScriptEntry(entry: Buffer): boolean {
  return entry[1] === kindScript && entry[0] === formatVersion && entry.length === batchHeaderBytes;
}

export function readScriptEntry(entry: Buffer): ScriptOrder {
  const order = entry.readDoubleLE(16);
  return order === continues ? 'continue' : order === stops ? 'stop' : order;
}

/**
 * An entry that says that a command of an earlier entry does not run; see `SkippedCommands`. It has
 * the header of a batch without commands and origin, followed by the command's id. The leader
 * appends it on its own, and it may be lost or repeated.
 */
const kindSkip = 5;

/** @param nowMs the leader's clock */
export function encodeSkipEntry(id: string, nowMs: number): Buffer {
  const header = Buffer.alloc(batchHeaderBytes);
  header[0] = formatVersion;
  header[1] = kindSkip;
  header.writeDoubleLE(nowMs, 8);
  return Buffer.concat([header, Buffer.from(id, 'latin1')]);
}

export function isSkipEntry(entry: Uint8Array): boolean {
  return entry[1] === kindSkip && entry[0] === formatVersion;
}

export function readSkipEntry(entry: Uint8Array): string {
  return Buffer.from(entry.subarray(batchHeaderBytes)).toString('latin1');
}

/**
 * An entry that tells the free memory; see `LoggedCapacity`. It has the layout of a batch without
 * commands and origin, and needs the fifth revision. The leader appends it on its own.
 *
 *     offset  bytes  field
 *          8      8  timestamp, Unix ms, float64
 *         16     24  the first three figures of `CapacityMeasurement`, float64
 *         40      8  the other two, float32, or -1 for none
 */
const kindCapacity = 6;

export interface CapacityMeasurement {
  /** What all results together may take, on the members that keep their data in memory. */
  readonly sharedBytes: number;
  /** What one command may hold, on the members whose results move to disk. */
  readonly commandBytes: number;
  /** `LoggedCapacity.totalBytes` at the time of the measurement. */
  readonly totalBytes: number;
  /** A new limit for the records of all feeds together. */
  readonly feedBytes?: number | undefined;
  /** What is left below a `maxmemory` that refuses writes. */
  readonly allowedBytes?: number | undefined;
}

/** @param nowMs the leader's clock */
export function encodeCapacityEntry(capacity: CapacityMeasurement, nowMs: number): Buffer {
  const entry = Buffer.alloc(batchHeaderBytes);
  entry[0] = formatVersion;
  entry[1] = kindCapacity;
  entry.writeDoubleLE(nowMs, 8);
  entry.writeDoubleLE(capacity.sharedBytes, 16);
  entry.writeDoubleLE(capacity.commandBytes, 24);
  entry.writeDoubleLE(capacity.totalBytes, 32);
  entry.writeFloatLE(capacity.feedBytes ?? -1, 40);
  entry.writeFloatLE(capacity.allowedBytes ?? -1, 44);
  return entry;
}

export function isCapacityEntry(entry: Buffer): boolean {
  return (
    entry[1] === kindCapacity && entry[0] === formatVersion && entry.length === batchHeaderBytes
  );
}

export function readCapacityEntry(entry: Buffer): CapacityMeasurement {
  const feedBytes = entry.readFloatLE(40);
  const allowedBytes = entry.readFloatLE(44);
  return {
    sharedBytes: entry.readDoubleLE(16),
    commandBytes: entry.readDoubleLE(24),
    totalBytes: entry.readDoubleLE(32),
    ...(feedBytes >= 0 && { feedBytes }),
    ...(allowedBytes >= 0 && { allowedBytes }),
  };
}

/** An entry that tells scripts the counts of subscribers; see `subscribers-entry.ts`. */
export const kindSubscribers = 7;
