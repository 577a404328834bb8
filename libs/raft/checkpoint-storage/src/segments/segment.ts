import { segmentName } from '../files/file-names.ts';
import { frameBytes } from '../format/page-frame.ts';
import type { FrameHead } from '../format/page-frame.ts';

/** A page and its location. */
export interface PageEntry extends FrameHead {
  readonly key: string;
  readonly segment: Segment;
  /** The offset of its frame in the segment. */
  readonly offset: number;
  /** The number of the first checkpoint without this page; 0 while it is part of the newest. */
  diedAt: number;
}

/**
 * A file of pages. Its pages never change and never move. A page dies when a later checkpoint has
 * another one with its key, or none. A checkpoint is therefore a list of segments and a number, and
 * older checkpoints stay readable as long as their segments exist.
 */
export class Segment {
  readonly number: number;
  /** The name of the file. */
  readonly name: string;
  /** The number of the first checkpoint with it; 0 before its commit, and if `open` found it. */
  bornAt = 0;
  /** Ordered by offset, including dead pages. */
  readonly pages: PageEntry[] = [];
  /** The size of the file. */
  bytes = 0;
  livePages = 0;
  /** The size of the live pages' frames. */
  liveBytes = 0;

  constructor(number: number) {
    this.number = number;
    this.name = segmentName(number);
  }

  add(key: string, offset: number, head: FrameHead): PageEntry {
    const { crc, keyBytes, dataBytes } = head;
    const entry = { key, segment: this, offset, crc, keyBytes, dataBytes, diedAt: 0 };
    this.pages.push(entry);
    this.livePages++;
    this.liveBytes += frameBytes(entry);
    return entry;
  }
}

/** Whether the page is part of the checkpoint with this number, provided that its segment is. */
export function livesAt(entry: PageEntry, checkpoint: number): boolean {
  return entry.diedAt === 0 || entry.diedAt > checkpoint;
}

/** Removes the page from this checkpoint and later ones. */
export function endLife(entry: PageEntry, checkpoint: number): void {
  entry.diedAt = checkpoint;
  entry.segment.livePages--;
  entry.segment.liveBytes -= frameBytes(entry);
}

/** Undoes `endLife` after a failed checkpoint. */
export function revive(entry: PageEntry): void {
  entry.diedAt = 0;
  entry.segment.livePages++;
  entry.segment.liveBytes += frameBytes(entry);
}
