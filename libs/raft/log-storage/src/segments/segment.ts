import { crc32 } from 'node:zlib';
import type { LogIndex } from '@kiwi/raft-core';
import { packr, unpack } from '../database/record.ts';

/** A file of the log, in use or used up. */
export interface Segment {
  readonly name: string;
  readonly header: SegmentHeader;
  /**
   * Size of the file when it was created, in bytes. A frame that is too long for any other segment
   * has its own.
   */
  readonly capacity: number;
  /**
   * The last entry written to it, even if it was truncated since. 0 when a snapshot replaced all
   * entries.
   */
  lastIndex: LogIndex;
}

const segmentName = /^(\d{10,})\.seg$/;

export function nameOfSegment(number: number): string {
  return `${String(number).padStart(10, '0')}.seg`;
}

/** Null when the file is not a segment. */
export function numberOfSegment(name: string): number | null {
  const number = segmentName.exec(name)?.[1];
  return number === undefined ? null : Number(number);
}

/*
 * A segment begins with two copies of its header, each in its own block. Losing one block therefore
 * does not make the segment look like a file that was never used. The frames follow.
 *
 *   0              4096           8192
 *   +--------------+--------------+------------------------
 *   | header       | header       | frames ...
 *   +--------------+--------------+------------------------
 *
 * header: magic (4), crc32 (4) over what follows, length (4), MessagePack
 */
const copyBytes = 4096;
const prefixBytes = 12;
const magic = Buffer.from('KWIS', 'latin1');

/** Position of the first frame. */
export const segmentHeaderBytes = 2 * copyBytes;

/** The version of the segment and frame layout that this code reads and writes. */
export const segmentFormat = 1;

export interface SegmentHeader {
  readonly format: number;
  /** The release that wrote the segment. */
  readonly release: string;
  /** Segments are numbered consecutively. */
  readonly number: number;
  /** Sequence number of the first frame. */
  readonly firstSequence: number;
  /**
   * Random bytes that all checksums include. They prevent frames of an earlier use of the file, or
   * bytes within values, from being read as frames.
   */
  readonly salt: Buffer;
}

export function encodeSegmentHeader(header: SegmentHeader): Buffer {
  const { format, release, number, firstSequence, salt } = header;
  const packed = packr.pack([format, release, number, firstSequence, salt]);
  const block = Buffer.alloc(segmentHeaderBytes);
  for (const start of [0, copyBytes]) {
    block.set(magic, start);
    block.writeUInt32BE(packed.length, start + 8);
    block.set(packed, start + prefixBytes);
    const end = start + prefixBytes + packed.length;
    block.writeUInt32BE(crc32(block.subarray(start + 8, end)), start + 4);
  }
  return block;
}

/** Decodes the header at the start of a file. Null when both copies are damaged. */
export function decodeSegmentHeader(bytes: Buffer): SegmentHeader | null {
  return decodeCopy(bytes, 0) ?? decodeCopy(bytes, copyBytes);
}

function decodeCopy(bytes: Buffer, start: number): SegmentHeader | null {
  if (bytes.length < start + prefixBytes) return null;
  if (bytes.compare(magic, 0, 4, start, start + 4) !== 0) return null;
  const end = start + prefixBytes + bytes.readUInt32BE(start + 8);
  if (end > start + copyBytes || end > bytes.length) return null;
  if (bytes.readUInt32BE(start + 4) !== crc32(bytes.subarray(start + 8, end))) return null;
  const [format, release, number, firstSequence, salt] = unpack(
    bytes.subarray(start + prefixBytes, end),
  ) as [number, string, number, number, Buffer];
  return { format, release, number, firstSequence, salt };
}
