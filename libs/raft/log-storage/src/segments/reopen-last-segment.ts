import type { SegmentDisk } from './segment-disk.ts';
import { encodeSegmentHeader } from './segment-header.ts';
import type { SegmentScan } from './segment-scan.ts';
import type { WritePlace } from './segment-writer.ts';

/**
 * Prepares an existing log for further writes. Null when it is empty. Writes the last frame and its
 * segment's header again. They may not be durable, because their process died or the disk failed,
 * and a sync alone would not restore data that the operating system has dropped. All earlier frames
 * were durable before this one was started.
 */
export async function reopenLastSegment(
  disk: SegmentDisk,
  { replay, lastFrame }: SegmentScan,
): Promise<WritePlace | null> {
  const segment = replay.segments.at(-1);
  if (segment === undefined || lastFrame === null) return null;
  const { header, capacity } = segment;
  const file = await disk.open(segment.name);
  try {
    const bytes = Buffer.allocUnsafe(lastFrame.bytes);
    await file.read(bytes, lastFrame.offset);
    await file.write(encodeSegmentHeader(header), 0);
    await file.write(bytes, lastFrame.offset);
    await file.sync();
    await disk.syncNames();
  } catch (error) {
    await file.close();
    throw error;
  }
  const { number, salt, firstSequence } = header;
  const offset = lastFrame.offset + lastFrame.bytes;
  return { file, salt, number, capacity, firstSequence, offset };
}
