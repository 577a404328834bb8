/**
 * The header of a log entry. An entry is one batch: the write commands that reached one node within
 * one turn of its event loop, as the RESP frames they arrived in. Entries that set the clock have
 * their own kind (`control-entries.ts`).
 *
 *     offset  bytes  field
 *          0      1  format version (1)
 *          1      1  kind (1 = batch of commands)
 *          2      2  microseconds after the timestamp        set by the leader when it appends
 *          4      4  seed of the entry's random numbers      set by the leader when it appends
 *          8      8  timestamp, Unix ms, float64             set by the leader when it appends
 *         16      8  lowest useful timestamp, float64        requested by the origin, 0 = any
 *         24      4  origin: node id
 *         28      4  number of commands in the frames
 *         32      8  origin: incarnation, float64
 *         40      8  origin: sequence, float64
 *         48      …  RESP frames; SELECT frames switch databases, which start at 0
 *
 * All numbers are little-endian. The leader's fields have fixed offsets, so it can stamp an entry
 * without encoding it again.
 */
export const batchHeaderBytes = 48;

export const formatVersion = 1;
const kindBatch = 1;
const commandCountAt = 28;

/** Headers pass through here, because the methods of Buffer check their arguments at length. */
const scratch = new Uint8Array(batchHeaderBytes);
const fields = new DataView(scratch.buffer);

/**
 * How far the log's clock may run ahead of the leader's, in ms. Healthy clocks differ by less, so
 * the log's clock is set back only when one of them was wrong.
 */
export const clockLeadMaxMs = 1_000;

/**
 * The node that created a batch. `sequence` starts at 1 and increases by one per batch of an
 * incarnation (one run of the node's process).
 */
export interface BatchOrigin {
  readonly node: number;
  readonly incarnation: number;
  readonly sequence: number;
}

export interface BatchHeader extends BatchOrigin {
  readonly timestampMs: number;
  /** From 0 to 999. It counts from the eighth revision on. */
  readonly microsecond: number;
  readonly seed: number;
  readonly commandCount: number;
}

/**
 * The entry cannot be decoded, most likely because a newer release wrote it. The node must not skip
 * it.
 */
export class EntryFormatError extends Error {
  readonly code = 'KIWI_ENTRY_FORMAT';
}

/**
 * Writes the origin's part of the header. The leader's part stays zero until {@link stampBatch}.
 */
export function writeBatchHeader(
  target: Buffer,
  origin: BatchOrigin,
  commandCount: number,
  timestampMinMs: number,
): void {
  scratch.fill(0);
  scratch[0] = formatVersion;
  scratch[1] = kindBatch;
  fields.setFloat64(16, timestampMinMs, true);
  fields.setUint32(24, origin.node, true);
  fields.setUint32(commandCountAt, commandCount, true);
  fields.setFloat64(32, origin.incarnation, true);
  fields.setFloat64(40, origin.sequence, true);
  target.set(scratch);
}

/** Changes the number of commands, for a batch that was cut off. */
export function setCommandCount(entry: Buffer, commandCount: number): void {
  entry.writeUInt32LE(commandCount, commandCountAt);
}

/**
 * Writes the leader's part: the only clock and the only source of randomness for the entry's
 * commands.
 *
 * An origin requests a later timestamp when one of its reads found a key that is expired by the
 * clock of the read index. This saves the read another round, but the reply is correct without it.
 * So the leader may ignore the request of a faulty node, or of one that knew a leader with a wrong
 * clock.
 */
export function stampBatch(entry: Buffer, nowMs: number, seed: number, microsecond = 0): void {
  const wantedMs = entry.readDoubleLE(16);
  const isGranted = wantedMs > nowMs && wantedMs <= nowMs + clockLeadMaxMs;
  entry.writeUInt16LE(isGranted ? 0 : microsecond, 2);
  entry.writeUInt32LE(seed >>> 0, 4);
  entry.writeDoubleLE(isGranted ? wantedMs : nowMs, 8);
}

/** Clears the stamp of an entry that did not get into the log. */
export function eraseStamp(entry: Buffer): void {
  entry.fill(0, 2, 16);
}

/** Whether a leader has already stamped this entry. */
export function isStamped(entry: Buffer): boolean {
  return entry.readDoubleLE(8) !== 0;
}

/** The seed of any entry; 0 unless it is a batch. */
export function entrySeed(data: Uint8Array): number {
  if (data.byteLength < batchHeaderBytes) return 0;
  const byte = (at: number): number => data[4 + at] as number;
  return (byte(0) | (byte(1) << 8) | (byte(2) << 16) | (byte(3) << 24)) >>> 0;
}

/** The timestamp of any entry; 0 unless it is a batch. */
export function batchTimestampOf(data: Uint8Array): number {
  if (!isBatchEntry(data)) return 0;
  return new DataView(data.buffer, data.byteOffset).getFloat64(8, true);
}

/** The number of commands in any entry; 0 unless it is a batch. */
export function batchCommandCountOf(data: Uint8Array): number {
  if (!isBatchEntry(data)) return 0;
  return new DataView(data.buffer, data.byteOffset).getUint32(commandCountAt, true);
}

/** Whether an entry is a batch, which may be empty. */
export function isBatchEntry(entry: Uint8Array): boolean {
  return entry.length >= batchHeaderBytes && entry[0] === formatVersion && entry[1] === kindBatch;
}

/** @throws EntryFormatError for anything that this release did not write. */
export function readBatchHeader(entry: Buffer): BatchHeader {
  if (entry.length < batchHeaderBytes) {
    throw new EntryFormatError(`log entry of ${entry.length} bytes is shorter than its header`);
  }
  if (entry[0] !== formatVersion || entry[1] !== kindBatch) {
    throw new EntryFormatError(
      `log entry has format ${entry[0]} kind ${entry[1]}; this release reads format ${formatVersion} kind ${kindBatch}`,
    );
  }
  for (let at = 0; at < batchHeaderBytes; at++) scratch[at] = entry[at] as number;
  return {
    seed: fields.getUint32(4, true),
    timestampMs: fields.getFloat64(8, true),
    microsecond: fields.getUint16(2, true),
    node: fields.getUint32(24, true),
    commandCount: fields.getUint32(commandCountAt, true),
    incarnation: fields.getFloat64(32, true),
    sequence: fields.getFloat64(40, true),
  };
}

/** The leader's clock when it appended an entry, in Unix ms. All entries have it at one place. */
export function entryTimeMs(data: Uint8Array): number {
  return new DataView(data.buffer, data.byteOffset, data.byteLength).getFloat64(8, true);
}
