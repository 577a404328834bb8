import { frameBytes } from '../format/page-frame.ts';
import { fileHeaderBytesMax } from '../format/file-header.ts';
import { separableBytes } from '../limits.ts';
import type { CheckpointLimits } from '../limits.ts';
import { livesAt } from './segment.ts';
import type { Segment } from './segment.ts';

/**
 * Chooses the pages whose rewriting releases the most space for the fewest writes: those of
 * segments that are less than half alive, the emptiest first. If there are too many small segments,
 * it chooses those of the smallest, so that their number halves.
 */
export function chooseRewriting(
  segments: readonly Segment[],
  limits: CheckpointLimits,
  checkpoint: number,
  bytesMax: number,
): readonly string[] {
  const sparse = segments.filter(isMostlyDead).sort((a, b) => liveShare(a) - liveShare(b));
  const bytesLeft = sparse.reduce((left, { liveBytes }) => left - liveBytes, bytesMax);
  const keys: string[] = [];
  let bytes = 0;
  for (const segment of [...sparse, ...chooseSmall(segments, limits, bytesLeft)]) {
    for (const entry of segment.pages) {
      if (!livesAt(entry, checkpoint)) continue;
      if (bytes >= bytesMax) return keys;
      keys.push(entry.key);
      bytes += frameBytes(entry);
    }
  }
  return keys;
}

/**
 * A segment is small if it has less than half the size at which a writer can end a file. Rewriting
 * such segments therefore gives fewer files, wherever the caller separates their pages. That takes
 * at least two whole ones: moving a single one, or a part, would repeat forever.
 */
function chooseSmall(
  segments: readonly Segment[],
  limits: CheckpointLimits,
  bytesMax: number,
): readonly Segment[] {
  const small = segments.filter(
    (each) => 2 * each.bytes < separableBytes(limits) && !isMostlyDead(each),
  );
  if (small.length < limits.segmentsMax) return [];
  small.sort((a, b) => a.liveBytes - b.liveBytes);
  const surplus = Math.max(2, small.length - Math.floor(limits.segmentsMax / 2));
  let bytes = 0;
  const chosen = small
    .slice(0, surplus)
    .filter(({ liveBytes }) => (bytes += liveBytes) <= bytesMax);
  return chosen.length < 2 ? [] : chosen;
}

function isMostlyDead(segment: Segment): boolean {
  return 2 * segment.liveBytes + fileHeaderBytesMax < segment.bytes;
}

function liveShare(segment: Segment): number {
  return segment.liveBytes / segment.bytes;
}
