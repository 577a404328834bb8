import type { LogIndex, SnapshotMeta } from '../core/types.ts';

/**
 * Stores a node's snapshots: durable copies of its state machine that replace the log before them.
 * It has access to the state machine, or is part of it, because the application decides how to
 * write the state (completely, or only the changes). `FileSnapshotStore` of
 * `@kiwi/checkpoint-storage` and `MemorySnapshotStore` work with any `SnapshottingStateMachine`.
 *
 * Contract (checked by `snapshotStoreSuite` in `@kiwi/raft-core/testing`):
 * - There is always at most one newest snapshot. A crash leaves either the old or the new one,
 *   complete.
 * - Calls of `save` and `install` never overlap. Nothing is applied during `open` or `install`.
 * - An error of `save` keeps the previous snapshot. `save` may be called again.
 */
export interface SnapshotStore {
  /**
   * Opens the store, loads the newest snapshot into the state machine, and returns its metadata.
   * Returns null and leaves the state machine unchanged when there is none.
   */
  open(): Promise<SnapshotMeta | null>;
  /**
   * Takes the place of `open` for a state on disk, which it keeps if `appliedIndex` is above the
   * index of the snapshot. An equal index is not enough, because a crash may have interrupted
   * `restore` after it wrote that index.
   */
  openKeeping?(appliedIndex: LogIndex): Promise<SnapshotMeta | null>;
  /** Whether `save` takes no cut. The node then applies nothing until it has settled. */
  readonly readsLiveState?: boolean;
  /**
   * Creates a snapshot of the state machine at the time of this call. The written data must be that
   * state, although more entries are applied in the meantime. So take a cheap, consistent cut
   * before returning. Resolves when the snapshot is durable.
   *
   * @param urgency lets a store work slowly while there is time. It rises from 0 to 1 while the log
   *   grows by a quarter of `logBytes`, and is 1 as soon as anybody waits for the snapshot.
   */
  save(meta: SnapshotMeta, urgency?: () => number): Promise<void>;
  /**
   * Opens the newest snapshot for sending it to a peer, or returns null when there is none. It
   * stays readable until it is closed.
   */
  read(): Promise<SnapshotReader | null>;
  /**
   * Starts to receive a peer's snapshot, next to the node's own one. There is at most one at a
   * time.
   */
  receive(meta: SnapshotMeta): Promise<SnapshotReceiver>;
  /** Completes or aborts pending operations. Idempotent. */
  close(): Promise<void>;
}

/** A snapshot that is being sent to a peer. */
export interface SnapshotReader {
  readonly meta: SnapshotMeta;
  /**
   * The next bytes, at least one and at most about `bytesMax`. Null at the end. Chunk boundaries
   * have no meaning. There is at least one chunk, even for an empty state. Rejects when the
   * snapshot is damaged.
   */
  next(bytesMax: number): Promise<Uint8Array | null>;
  close(): Promise<void>;
}

/** A snapshot that is being received from a peer. */
export interface SnapshotReceiver {
  write(chunk: Uint8Array): Promise<void>;
  /**
   * Called after all bytes were written. Makes this the newest snapshot, durably and atomically,
   * and loads it into the state machine. Rejects, and changes nothing, when the received data is
   * not a complete snapshot. So the data itself must reveal missing, additional or altered bytes.
   */
  install(): Promise<void>;
  /**
   * If this exists, `install` only makes the snapshot durable, and the node calls this to load it.
   * A state on disk needs that order. A rejection fails the node, and its next start loads again.
   */
  loadInstalled?(): Promise<void>;
  /** Drops the received data. */
  abort(): Promise<void>;
}
