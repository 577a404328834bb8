import { crc32 } from 'node:zlib';
import { unpack } from '../database/record.ts';
import { unpackChange } from './log-change.ts';
import type { EntryHead, LogChange } from './log-change.ts';

/*
 * What reaches the disk with one fdatasync is one frame:
 *
 *   0        4        8             16       20       24
 *   +--------+--------+-------------+--------+--------+--------------+------------------+
 *   | magic  | crc32  | sequence    | h      | d      | changes (h)  | entries' data (d)|
 *   +--------+--------+-------------+--------+--------+--------------+------------------+
 *
 * The checksum covers the segment's salt, the rest of the head, and the changes, which contain the
 * checksums of the data. Sequence numbers rise by one from frame to frame through all segments. A
 * frame is written only after the previous one is durable, so a crash can tear the last frame only.
 */
export const frameHeadBytes = 24;

/** The first bytes of a frame. They may also occur elsewhere, because the checksum decides. */
export const frameMagic = Buffer.from('KWIF', 'latin1');

/** A frame read from disk. */
export interface Frame {
  readonly sequence: number;
  readonly changes: readonly LogChange[];
  /** Length of the frame. */
  readonly bytes: number;
  /** Position of the data within the frame. */
  readonly dataOffset: number;
}

/**
 * The length that the header of the frame at `offset` specifies. Null when no frame begins there.
 */
export function frameBytesAt(bytes: Buffer, offset: number): number | null {
  if (offset + frameHeadBytes > bytes.length) return null;
  if (bytes.compare(frameMagic, 0, 4, offset, offset + 4) !== 0) return null;
  return frameHeadBytes + bytes.readUInt32BE(offset + 16) + bytes.readUInt32BE(offset + 20);
}

/**
 * Decodes the frame at `offset` without checking the entries' data. Null when it is incomplete or
 * damaged.
 */
export function decodeFrame(salt: Uint8Array, bytes: Buffer, offset: number): Frame | null {
  const length = frameBytesAt(bytes, offset);
  if (length === null || offset + length > bytes.length) return null;
  const dataOffset = frameHeadBytes + bytes.readUInt32BE(offset + 16);
  const covered = bytes.subarray(offset + 8, offset + dataOffset);
  if (bytes.readUInt32BE(offset + 4) !== crc32(covered, crc32(salt))) return null;
  const packed = unpack(covered.subarray(frameHeadBytes - 8)) as unknown[][];
  const changes: LogChange[] = [];
  for (const change of packed) {
    const unpacked = unpackChange(change);
    if (unpacked === null) return null;
    changes.push(unpacked);
  }
  const sequence = bytes.readUInt32BE(offset + 8) * 0x1_0000_0000 + bytes.readUInt32BE(offset + 12);
  return { sequence, changes, bytes: length, dataOffset };
}

/** The entries of a frame in order, each with the position of its data within the frame. */
export function* entriesOf(frame: Frame): Generator<{ head: EntryHead; offset: number }> {
  let offset = frame.dataOffset;
  for (const change of frame.changes) {
    if (change.type !== 'entries') continue;
    for (const head of change.heads) {
      yield { head, offset };
      offset += head.bytes;
    }
  }
}

/** Whether the data of all entries matches the checksums. */
export function isDataWhole(frame: Frame, bytes: Buffer, frameOffset: number): boolean {
  for (const { head, offset } of entriesOf(frame)) {
    const start = frameOffset + offset;
    if (crc32(bytes.subarray(start, start + head.bytes)) !== head.checksum) return false;
  }
  return true;
}
