import { slotPieces } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { SlotRange } from '@kiwi/sharding';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import type { EncodedFrame } from '../frames/frame-source.ts';
import * as frames from '../frames/move-frames.ts';
import { intakeFrame } from '../frames/resharding-frames.ts';
import { FeedMember } from './feed-member.ts';

/** The state machine of a shard, whose log a spec writes. */
export class ShardMember extends FeedMember {
  /** The entries that {@link log} has applied. */
  readonly entries: Buffer[] = [];
  #sequence = 0;

  get slots() {
    return this.machine.slots;
  }

  /** Applies one entry. A text is a command of database 0 whose arguments have no blanks. */
  log(...steps: readonly (string | EncodedFrame)[]): void {
    this.logAt(this.slots.epoch, ...steps);
  }

  /** Works like {@link log}, for commands that were routed at this epoch. */
  logAt(epoch: number, ...steps: readonly (string | EncodedFrame)[]): void {
    const builder = new BatchBuilder();
    builder.routeAt(epoch);
    for (const step of steps) {
      const { db, frame } =
        typeof step === 'string' ? { db: 0, frame: encodeCommand(step.split(' ')) } : step;
      builder.add(db, frame, 0, frame.length);
    }
    const entry = builder.build({ node: 2, incarnation: 1, sequence: ++this.#sequence }, 0);
    stampBatch(entry, this.nowMs, this.#sequence);
    this.entries.push(entry);
    this.applyEntry(entry);
  }

  /** Takes a whole move to another shard, and pauses after each frame with the frame's name. */
  *move(target: ShardMember, range: SlotRange): Generator<string, void, undefined> {
    const { slots, keyspace } = this;
    if (!target.machine.resharding.takesSlots) {
      target.log(intakeFrame.of({ serial: 1, isOpen: true }));
    }
    const basis = target.slots.epoch;
    this.log(
      frames.freezeFrame.of({ to: target.slots.index, basis, epoch: slots.epoch, ...range }),
    );
    const name = { from: slots.index, number: slots.epoch };
    yield 'FREEZE';
    const pieces = [...slotPieces(keyspace, range), ''];
    for (const [index, content] of pieces.entries()) {
      const isLast = content === '';
      target.log(frames.pieceFrame.of({ ...name, ...range, basis, index, isLast, content }));
      yield isLast ? 'last PIECE' : 'PIECE';
    }
    this.log(frames.releaseFrame.of({ ...name, after: target.slots.epoch }));
    yield 'RELEASE';
    const clocks = { clockMs: keyspace.clock.appliedMs, ...keyspace.feeds.clock.position };
    target.log(frames.activateFrame.of({ ...name, ...clocks, after: slots.epoch }));
    yield 'ACTIVATE';
    while (slots.outgoing !== null) {
      this.log(frames.dropFrame.of({ ...name, after: target.slots.epoch }));
      yield 'DROP';
    }
  }
}
