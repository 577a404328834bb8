import type { Services } from '@kiwi/redis-server';
import type { Snapshots } from '../snapshots/snapshots.ts';
import type { Cursors } from './cursors.ts';

/**
 * Counts cursors and snapshots as memory, and ends the largest when the node needs room. That of a
 * running query ends only if it has most of the memory, or if no cursor is left.
 */
export function accountFor(
  { memory }: Services<'memory'>,
  cursors: Cursors,
  snapshots: Snapshots,
): void {
  const bytes = () => cursors.bytes + snapshots.bytes;
  const dropLargest = () => {
    const candidates = [
      ...cursors.all.map((one) => ({
        bytes: one.answer.bytes,
        isSpared: false,
        end: () => cursors.close(one),
      })),
      ...[...snapshots.open].map((one) => ({
        bytes: one.bytes,
        isSpared: !one.isForCursor && one.bytes <= bytes() / 2,
        end: () => one.end(),
      })),
    ];
    candidates.sort((a, b) => Number(a.isSpared) - Number(b.isSpared) || b.bytes - a.bytes);
    candidates[0]?.end();
    return candidates.length > 0;
  };
  memory.accounts.cursors.measureWith(bytes, bytes, dropLargest);
}
