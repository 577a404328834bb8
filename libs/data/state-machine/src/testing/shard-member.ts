import { encodeCommand } from '@kiwi/resp-protocol';
import type { SlotRange } from '@kiwi/sharding';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import type { EncodedFrame } from '../frames/frame-source.ts';
import { FeedMember } from './feed-member.ts';
import { framesOfMove } from './frames-of-move.ts';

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
    const steps = framesOfMove(this.machine, target.machine, this.keyspace, range);
    for (const { name, frame, isAtSource } of steps) {
      (isAtSource ? this : target).log(frame);
      if (name !== '') yield name;
    }
  }
}
