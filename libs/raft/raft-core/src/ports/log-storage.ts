import type { StoredLog } from '../core/stored-state.ts';
import type {
  DirectoryId,
  Entry,
  HardState,
  LogIndex,
  NodeId,
  SnapshotMeta,
  Term,
} from '../core/types.ts';

/** One atomic write. */
export interface LogWrite {
  readonly hardState: HardState | null;
  /**
   * A snapshot that replaces the whole log before anything else in this write. All entries are
   * dropped, even those beyond its index. The log is then as after `compact(index, term)`, and
   * `memberships` contains only the snapshot's. Null when the log continues.
   */
  readonly reset: SnapshotMeta | null;
  /** Delete all entries from this index on before writing `entries`. Null: delete none. */
  readonly truncateFrom: LogIndex | null;
  /** Consecutive entries that continue the (truncated) log. */
  readonly entries: readonly Entry[];
}

/**
 * Durable storage of the log and the hard state. It belongs to one node.
 *
 * Contract (checked by `logStorageSuite` in `@kiwi/raft-core/testing`):
 * - `write` is atomic: after a crash, either all of it exists or nothing.
 * - When `write` resolves, it is on stable storage (fsync), and so is every write started before
 *   it.
 * - Writes take effect in call order, even when the caller does not await them.
 * - `read` sees the effect of every `write` called before it, durable or not.
 * - Truncations also remove `membership` entries from the list that `open` returns. Compaction
 *   keeps the last of those it covers.
 * - After an error of `write`, all later writes fail too, until the storage is closed and opened
 *   again. It then contains everything that was durable. Of the failed writes, it may contain the
 *   first ones, each completely.
 */
export interface LogStorage {
  open(): Promise<StoredLog>;
  /** Binds the open storage to this node for good. It rejects if another node has done so. */
  claimFor?(id: NodeId): Promise<void>;
  /**
   * The id of the open storage: a random whole number from 1 to 2^53 - 1. It is durable when it is
   * returned, never changes, and is lost together with the log. Without this method, `RaftNode`
   * needs the option `ownDirectory`.
   */
  directoryId?(id: NodeId): Promise<DirectoryId>;
  write(write: LogWrite): Promise<void>;
  /**
   * Entries from `from` to `to` (both inclusive), in order. Stops when `bytesMax` of data is
   * exceeded, but always returns the first entry. Rejects with `RaftError` code `RAFT_COMPACTED`
   * when `from` is before the first stored index.
   */
  read(from: LogIndex, to: LogIndex, bytesMax: number): Promise<readonly Entry[]>;
  /** Removes all entries up to and including `index`. Need not be durable when it resolves. */
  compact(index: LogIndex, term: Term): Promise<void>;
  /** Afterwards `open` may be called again, even after a failed write. */
  close(): Promise<void>;
  /**
   * Whether an error of `open` or `write` is permanent: damage, an unknown format, a directory in
   * use. The node then stops. After any other error it tries again from time to time. Default: no
   * error is permanent.
   */
  isPermanent?(error: unknown): boolean;
}
