import type { LogIndex } from '@kiwi/raft-core';
import type { SegmentHeader } from './segment-header.ts';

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

const segmentName = /^(\d{10})\.seg$/;

export function nameOfSegment(number: number): string {
  return `${String(number).padStart(10, '0')}.seg`;
}

/** Null when the file is not a segment. */
export function numberOfSegment(name: string): number | null {
  const number = segmentName.exec(name)?.[1];
  return number === undefined ? null : Number(number);
}
