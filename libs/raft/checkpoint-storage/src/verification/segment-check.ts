import { checksum } from '../format/checksum.ts';
import { frameBytes, frameHeadBytes } from '../format/page-frame.ts';
import { damagedPageError, hasHeadOf, runs } from '../segments/page-scanner.ts';
import type { PageEntry, Segment } from '../segments/segment.ts';

/** How a check gets the bytes of a segment whose pages may die at any time. */
export interface SegmentSource {
  readonly path: string;
  /** The most bytes for one `read`. */
  readonly readBytes: number;
  isLive(entry: PageEntry): boolean;
  /** Resolves with null if the page has died. The bytes are valid until the next call. */
  read(entry: PageEntry, position: number, bytes: number): Promise<Buffer | null>;
  onVerified(bytes: number): void;
}

/**
 * Verifies the pages that a segment has in a checkpoint, except those that die meanwhile. Small
 * pages share a read, and a large one takes several.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, and the errors of `source`
 */
export async function checkSegment(
  segment: Segment,
  checkpoint: number,
  source: SegmentSource,
): Promise<void> {
  for (const { entries, end: runEnd } of runs(segment, checkpoint, source.readBytes)) {
    let window: Buffer = Buffer.alloc(0);
    let windowStart = 0;
    for (const entry of entries) {
      const end = entry.offset + frameBytes(entry);
      let at = entry.offset;
      let crc = 0;
      while (at < end && source.isLive(entry)) {
        if (at >= windowStart + window.length) {
          const bytes = await source.read(entry, at, Math.min(source.readBytes, runEnd - at));
          if (bytes === null) break;
          [window, windowStart] = [bytes, at];
        }
        if (at === entry.offset) {
          if (!hasHeadOf(entry, window, at - windowStart))
            throw damagedPageError(entry, source.path);
          at += frameHeadBytes;
        }
        const piece = window.subarray(at - windowStart, end - windowStart);
        crc = checksum(piece, crc);
        at += piece.length;
      }
      if (at < end) continue;
      if (crc !== entry.crc) throw damagedPageError(entry, source.path);
      source.onVerified(frameBytes(entry));
    }
  }
}
