import type {
  HardState,
  LogIndex,
  Membership,
  SnapshotMeta,
  StoredMembership,
  Term,
} from './types.ts';

/** The content of a storage when it is opened. */
export interface StoredLog {
  /** `{ term: 0, votedFor: null, commitIndex: 0 }` for a new storage. */
  readonly hardState: HardState;
  /** Index of the first entry still stored; `lastIndex + 1` when the log is empty. */
  readonly firstIndex: LogIndex;
  /**
   * Index of the last entry, or of the compaction point when the log is empty; 0 for a new storage.
   */
  readonly lastIndex: LogIndex;
  /** Term of the entry at `firstIndex - 1` (the compaction point); 0 when nothing was compacted. */
  readonly compactedTerm: Term;
  /** The first index of each term in the stored log, in ascending order. */
  readonly terms: readonly { readonly term: Term; readonly firstIndex: LogIndex }[];
  /**
   * All entries of kind `membership` in the stored log, in ascending order, preceded by the last
   * compacted one, if any. They give the members without reading the log. The storage updates them
   * in the same atomic writes as the entries.
   */
  readonly memberships: readonly StoredMembership[];
}

/** The values from which a core counts on. They are not stored, and last for one process. */
export interface ProcessCounters {
  /** The time for which the core has received ticks. */
  readonly awakeMs: number;
  /** The last round of heartbeats. */
  readonly round: number;
  /** The ticket of the last write. */
  readonly ticket: number;
  /** The id of the last snapshot transfer. */
  readonly transfer: number;
}

/**
 * The state from which a core is restored: the opened storage, the members, and the progress of the
 * state machine.
 */
export interface StoredState extends StoredLog {
  /**
   * The members until the log contains others. Empty for a node that waits to be added to a
   * cluster.
   */
  readonly membership: Membership;
  /**
   * The newest snapshot, from which the state machine was loaded. Null or undefined when there is
   * none.
   */
  readonly snapshot?: SnapshotMeta | null;
  /**
   * Index up to which the state machine has applied the log. Default: that of the snapshot, or the
   * compaction point.
   */
  readonly lastApplied?: LogIndex | undefined;
  /** Default: all 0. A simulator sets them to test a process that has run for years. */
  readonly counters?: ProcessCounters | undefined;
}
