import { FrameKind } from '../frames/frame-kind.ts';
import * as groupFrames from '../frames/group-frames.ts';
import * as moveFrames from '../frames/move-frames.ts';
import * as pinFrames from '../frames/pin-frames.ts';
import { inUseFrame, phaseFrame } from '../frames/resharding-frames.ts';
import { putBackFrame } from '../frames/wait-frames.ts';

const prefix = 'KIWI.';

const names = new Set(
  [inUseFrame, phaseFrame, ...[groupFrames, moveFrames, pinFrames].flatMap(Object.values)]
    .filter((kind) => kind instanceof FrameKind)
    .map(({ name }) => name),
);
const nameBytesMax = Math.max(...[...names, putBackFrame.name].map(({ length }) => length));

/**
 * Whether an entry can change the slots of a shard that has no open move and no requeue, or the
 * groups of the cluster. It only looks for the names of frames, so a value may pass for one.
 *
 * @param epoch of the shard. Above 0, an element that is put back may become a requeue.
 */
export function mayChangeSlots(entry: Buffer, epoch: number): boolean {
  for (let at = entry.indexOf(prefix); at >= 0; at = entry.indexOf(prefix, at + 1)) {
    const [name = ''] = entry.toString('latin1', at, at + nameBytesMax).split('\r');
    if (names.has(name) || (epoch > 0 && name === putBackFrame.name)) return true;
  }
  return false;
}
