import type { Entry, LogIndex, Term } from '@kiwi/raft-core';
import type { StoredCheckpoint } from '../format/names.ts';
import type { CommandTerm } from '../format/history.ts';
import type { Progress } from '../format/progress.ts';

/** What a backup needs from the node that makes it. The application implements it. */
export interface BackupSource {
  /** Empty until the cluster has an id. */
  readonly clusterId: string;
  /** Of all members, only the leader copies. */
  readonly isLeader: boolean;
  /** Everything up to here is committed and applied. */
  readonly appliedIndex: LogIndex;
  /** The first entry still in the log. */
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The last applied terms. Without them, only the log tells copies of a cluster apart. */
  readonly lineage?: readonly CommandTerm[];
  readonly term?: Term;
  /** The first term in which this process has known a leader. */
  readonly firstTerm?: Term;
  /** Digests a part of the applied state, for a restore to compare. It may return null. */
  sampleDigest?(): string | null;
  /** Null when the log does not contain the entry. */
  termAt(index: LogIndex): Term | null;
  read(from: LogIndex, to: LogIndex, bytesMax: number): Promise<readonly Entry[]>;
  /** The log's clock at an entry in Unix ms. Null for an entry without a time. */
  timeOf(entry: Entry): number | null;
  /**
   * A time, and an applied index that includes every write acknowledged before it. Null when the
   * node cannot confirm within a moment that it still leads.
   */
  confirmProgress(): Promise<Progress | null>;
  /** The newest checkpoint, or null. Its files stay until it is released. */
  checkpoint(): HeldCheckpoint | null;
  /** Makes a checkpoint of everything that is applied. */
  save(): Promise<void>;
}

/** A checkpoint whose files neither change nor disappear. */
export interface HeldCheckpoint extends StoredCheckpoint {
  readonly files: readonly CheckpointFile[];
  release(): Promise<void>;
}

export interface CheckpointFile {
  /** Files with the same name have the same content for as long as the process runs. */
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
  /** Rejects if the file is damaged. */
  readonly verify?: () => Promise<void>;
  readonly open: () => Promise<{
    /** Fills `target`, unless the file ends before. Resolves with the number of bytes read. */
    read(target: Uint8Array, position: number): Promise<number>;
    close(): Promise<void>;
  }>;
}

/** What the operator sees of the backup. All totals since the process start. */
export interface BackupStatus {
  /** Whether this node copies now. */
  readonly isCopying: boolean;
  /** Whether it has found that a restore works, and has seen nothing against that since. */
  readonly isRestorable: boolean;
  /** How long ago the oldest write was made that a restore would lack; 0 when it lacks none. */
  readonly lagMs: number;
  /** When this node last had copied everything, in Unix ms. Null before the first time. */
  readonly lastSuccessMs: number | null;
  /** Why the last attempt failed. Null if it succeeded. */
  readonly lastError: string | null;
  /**
   * Files that earlier moments need, and that something else has removed or archived. A gap in the
   * log counts as one.
   */
  readonly lostFiles: number;
  /** Whether an exchange of the target explains the present failure or the lost files. */
  readonly wasExchanged: boolean;
  readonly failures: number;
  readonly checkpoints: number;
  readonly copiedBytes: number;
  /** It is equal on nodes with the same keys in the same order, and 0 without encryption. */
  readonly keysChecksum?: number;
}
