import type { SlotRanges } from './slot-ranges.ts';

// The JSON of `/cluster/reshard`. Errors have the same body as in all routes.

/**
 * - `preparing`: new shards are founded, and no slot moves yet.
 * - `moving`: slots move.
 * - `retiring`: all slots have moved, and the emptied shards still answer retries for a while.
 * - `stopping`: an operator has stopped the change, and the open moves end.
 */
export type ReshardPhase = 'preparing' | 'moving' | 'retiring' | 'stopping';

/** What every process knows about a running change without asking. It may be a second old. */
export interface ReshardSummary {
  readonly phase: ReshardPhase;
  readonly from: number;
  readonly to: number;
  readonly slotsMoved: number;
  readonly slotsLeft: number;
  /** Why the change makes no progress, or null. */
  readonly waiting: string | null;
}

export interface ReshardAmount {
  readonly slots: number;
  readonly keys: number;
  readonly bytes: number;
}

/** A slot so large that its move would stop its writes for a noticeable time. */
export interface HeavySlot {
  readonly slot: number;
  readonly shard: number;
  readonly bytes: number;
  /** An estimate of the pause, if the slot must move. Null if it stays where it is. */
  readonly pause_ms: number | null;
}

export interface ReshardChange {
  /** It rises with each change, so a client sees when another has replaced its own. */
  readonly id: number;
  /** After `done` and `stopped`, nothing runs. */
  readonly phase: ReshardPhase | 'done' | 'stopped';
  readonly from: number;
  readonly to: number;
  readonly allow_pause: boolean;
  /** In Unix ms. */
  readonly started_ms: number;
  readonly elapsed_ms: number;
  /** Keys and bytes may lack the moves of the second before a crash. */
  readonly moved: ReshardAmount;
  /** Keys and bytes lack those of shards that do not answer. */
  readonly left: ReshardAmount;
  /** The average while slots have moved. Null before the first move. */
  readonly per_second: ReshardAmount | null;
  /** The time until the slots have moved or, in `retiring`, until the end. Null if unknown. */
  readonly left_ms: number | null;
  /** Why the change makes no progress, or null. */
  readonly waiting: string | null;
  readonly heavy_slots: readonly HeavySlot[];
}

export interface ShardShare {
  readonly shard: number;
  readonly ranges: SlotRanges;
  readonly slots: number;
  /** Both are null if the shard does not answer. */
  readonly keys: number | null;
  readonly bytes: number | null;
}

/** The answer to GET and DELETE. */
export interface ReshardProgress {
  /** The running change, or else the last one. Null if there has been none. */
  readonly change: ReshardChange | null;
  /** The shards in use. */
  readonly shards: readonly ShardShare[];
}

/** The body of POST. */
export interface ReshardRequest {
  readonly shards: number;
  readonly dry_run?: boolean;
  /** Overrides `mixed_calls`, `feed_groups`, `evictions`, and `heavy_slots` up to 64 MiB. */
  readonly force?: boolean;
  /** Accepts that calls such as MGET are divided, and nothing else. */
  readonly allow_divided?: boolean;
  /** Lets the heavy slots move that cannot stay. */
  readonly allow_pause?: boolean;
}

export interface ReshardTransfer extends ReshardAmount {
  readonly from: number;
  readonly to: number;
  readonly ranges: SlotRanges;
}

/** How often a command has used keys of several slots together. */
export interface ReshardMixedCall {
  readonly database: number;
  readonly command: string;
  /** The calls that several shards would refuse. */
  readonly refused: number;
  /** The calls that they would divide, and so no longer run atomically. */
  readonly divided: number;
}

export interface ReshardRefusal {
  /** It is stable, for programs. `machines`: too few processes, an old release, or no answer. */
  readonly code:
    | 'no_shards'
    | 'machines'
    | 'room'
    | 'evictions'
    | 'mixed_calls'
    | 'heavy_slots'
    | 'following'
    | 'replicas'
    | 'feed_groups';
  /** It says what to do. */
  readonly message: string;
}

/** The answer to POST. Its status is 409 in the state `refused`, and otherwise 200. */
export interface ReshardAnswer {
  /**
   * - `planned`: it was a dry run, which may have refusals too.
   * - `started`: the change runs, perhaps since an earlier request for the same.
   * - `unchanged`: the cluster has these shards, with even shares.
   */
  readonly state: 'planned' | 'started' | 'unchanged' | 'refused';
  /** The id of the change, in the state `started`. */
  readonly id: number | null;
  readonly from: number;
  readonly to: number;
  readonly transfers: readonly ReshardTransfer[];
  readonly heavy_slots: readonly HeavySlot[];
  /** An estimate of the longest time for which a slot takes no writes, if any moves. */
  readonly longest_pause_ms?: number;
  /** From several shards, only scripts with undeclared keys count. */
  readonly mixed_calls: readonly ReshardMixedCall[];
  /** For how long those calls have been counted. Null if they do not matter. */
  readonly counted_for_ms?: number | null;
  /** For how long all nodes have counted. It is shorter if one of them is new. */
  readonly all_counted_for_ms?: number | null;
  readonly refusals: readonly ReshardRefusal[];
  /** All refusals in one text, in the state `refused`. */
  readonly error?: { readonly code: 'refused'; readonly message: string };
}
