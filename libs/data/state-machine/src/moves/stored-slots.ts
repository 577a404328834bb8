import type { SlotRange, SlotRanges } from '@kiwi/sharding';

/** A move at its source. */
export interface OutgoingMove extends SlotRange {
  readonly to: number;
  /** The source's epoch after FREEZE. It names the move in all its frames. */
  readonly number: number;
  /** The target's epoch before the move. At any other, the target refuses the first piece. */
  readonly basis: number;
  /** The log's clock at RELEASE. It is 0 before that. */
  readonly clockMs: number;
  /** `dropping`: the target has taken over. */
  readonly phase: 'frozen' | 'cancelled' | 'released' | 'dropping';
}

/** A move at its target. */
export interface IncomingMove extends SlotRange {
  readonly from: number;
  readonly number: number;
  /** How many pieces are staged. */
  readonly pieces: number;
  readonly phase: 'staging' | 'complete' | 'discarding';
}

/** Elements that a lost pop has taken, and that must return to a key in another shard. */
export interface PendingRequeue {
  readonly db: number;
  /** The command that returns them. */
  readonly args: readonly string[];
  /** Where they go, and under which number. It is null until the log has decided that. */
  readonly address: { readonly to: number; readonly number: number } | null;
}

/** The slots whose state has changed at an epoch. */
export interface SlotChange extends SlotRange {
  readonly epoch: number;
}

/** See `MoveHolds`. */
export interface MoveHold {
  readonly holder: string;
  /** Such as `flushdb`. */
  readonly command: string;
  readonly untilMs: number;
}

/** An epoch of another shard. */
type ShardEpoch = readonly [shard: number, epoch: number];

/** What a checkpoint has of `OwnedSlots`, which explains the fields. */
export interface StoredSlots {
  readonly epoch: number;
  readonly slots: SlotRanges;
  readonly count: number;
  readonly keepsAllSlots?: boolean;
  readonly floor: number;
  readonly changes: readonly SlotChange[];
  readonly follows: readonly ShardEpoch[];
  readonly outgoing: OutgoingMove | null;
  readonly incoming: IncomingMove | null;
  readonly heldUntilMs: number;
  readonly holds?: readonly MoveHold[];
  /** The pending requeues, under the name that checkpoints store. */
  readonly strays: readonly PendingRequeue[];
  readonly returned: readonly ShardEpoch[];
}
