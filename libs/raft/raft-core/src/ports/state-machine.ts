import type { Entry, LogIndex } from '../core/types.ts';

/**
 * The application that Raft replicates. All calls come in log order, from one node, never
 * concurrently.
 */
export interface StateMachine {
  /**
   * Applies committed entries of kind `command` in order. Must be deterministic: no clock, no
   * randomness, no I/O. If an array is returned, its i-th element becomes the outcome of the i-th
   * entry's proposal, on the node that proposed it.
   */
  apply(entries: readonly Entry[]): readonly unknown[] | void;
  /**
   * Whether `apply` returned in the middle of a long command, which later entries will continue.
   * The node makes no snapshot then. Default: never.
   */
  readonly isPaused?: boolean;
  /**
   * Announces entries of any kind that `apply` will probably get, so that the data for them can be
   * read in the meantime. They may not be committed yet, and may be announced again or never be
   * applied. It must not change the state or throw.
   */
  expect?(entries: readonly Entry[]): void;
  /**
   * Called with the next committed entries of any kind. Returns how many of them, at least one, are
   * applied now. Or it returns a promise: the node goes on with its other work, and asks again when
   * that has resolved. A rejection fails the node. Default: all of them.
   */
  readyFor?(entries: readonly Entry[]): number | Promise<unknown>;
}

/** A state machine whose `apply` may return a promise. Every `StateMachine` is one. */
export interface AsyncStateMachine<Result = unknown> extends Omit<StateMachine, 'apply'> {
  /**
   * Works like `StateMachine.apply`. Until a returned promise has resolved, the node starts no
   * other `apply`, no snapshot and no query. So the promise cannot wait for a request to the node.
   */
  apply(
    entries: readonly Entry[],
  ): readonly Result[] | void | PromiseLike<readonly Result[] | void>;
  /**
   * Only a state machine that keeps its state on disk has this method. Its `apply` stores the index
   * of the last entry in one atomic write with the changes. This returns that index, or 0. The node
   * asks at its start, and applies only later entries.
   */
  readAppliedIndex?(): LogIndex | PromiseLike<LogIndex>;
}

/** A state machine that can be serialised, for the existing snapshot stores. */
export interface SnapshottingStateMachine extends StateMachine {
  /**
   * The state at the time of this call, in pieces. They are read later, while more entries are
   * applied, and must not contain these changes. Copy small data, or return data that never
   * changes. A generator function may read the state itself, because the node then applies nothing
   * until the snapshot is saved.
   */
  snapshot(): Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  /**
   * Replaces the state by one written by `snapshot` on any node, possibly split at other positions.
   * If it rejects, the old state must be unchanged, unless it is on disk.
   */
  restore(pieces: AsyncIterable<Uint8Array>): Promise<void>;
}

/** An `AsyncStateMachine` that can be serialised. */
export interface AsyncSnapshottingStateMachine<Result = unknown>
  extends AsyncStateMachine<Result>, Pick<SnapshottingStateMachine, 'snapshot' | 'restore'> {}
