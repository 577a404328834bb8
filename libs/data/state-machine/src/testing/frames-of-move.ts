import { slotPieces } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { SlotRange } from '@kiwi/sharding';
import type { EncodedFrame } from '../frames/frame-source.ts';
import * as frames from '../frames/move-frames.ts';
import { intakeFrame } from '../frames/resharding-frames.ts';
import type { StateView } from '../state-view.ts';

interface MoveFrame {
  /** It is empty for a frame that only prepares the target. */
  readonly name: string;
  readonly frame: EncodedFrame;
  readonly isAtSource: boolean;
}

/** The frames of a whole move. Each must be applied before the next is taken. */
export function* framesOfMove(
  { slots }: Pick<StateView, 'slots'>,
  target: Pick<StateView, 'slots' | 'resharding'>,
  keyspace: Keyspace,
  range: SlotRange,
): Generator<MoveFrame, void, undefined> {
  const atSource = (name: string, frame: EncodedFrame) => ({ name, frame, isAtSource: true });
  const atTarget = (name: string, frame: EncodedFrame) => ({ name, frame, isAtSource: false });
  if (!target.resharding.takesSlots)
    yield atTarget('', intakeFrame.of({ serial: 1, isOpen: true }));
  const { index: to, epoch: basis } = target.slots;
  yield atSource('FREEZE', frames.freezeFrame.of({ to, basis, epoch: slots.epoch, ...range }));
  const move = { from: slots.index, number: slots.outgoing?.number ?? 0 };
  for (const [index, content] of [...slotPieces(keyspace, range), ''].entries()) {
    const isLast = content === '';
    const frame = frames.pieceFrame.of({ ...move, ...range, basis, index, isLast, content });
    yield atTarget(isLast ? 'last PIECE' : 'PIECE', frame);
  }
  yield atSource('RELEASE', frames.releaseFrame.of({ ...move, after: target.slots.epoch }));
  const clocks = { clockMs: keyspace.clock.appliedMs, ...keyspace.feeds.clock.position };
  yield atTarget('ACTIVATE', frames.activateFrame.of({ ...move, ...clocks, after: slots.epoch }));
  while (slots.outgoing !== null) {
    yield atSource('DROP', frames.dropFrame.of({ ...move, after: target.slots.epoch }));
  }
}
