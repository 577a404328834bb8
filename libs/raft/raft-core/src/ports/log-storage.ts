import type { SnapshotMeta } from './snapshot-store.ts';
import type { Entry, HardState, LogIndex, Term } from '../core/types.ts';

/** A stored entry of kind `membership`. */
export interface StoredMembership {
  readonly index: LogIndex;
  /** The data of the entry. */
  readonly data: Uint8Array;
}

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
