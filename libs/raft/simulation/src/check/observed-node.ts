import type {
  DirectoryId,
  HardState,
  LogIndex,
  NodeId,
  Role,
  SnapshotMeta,
  StoredMembership,
  Term,
} from '@kiwi/raft-core';
import type { LogView } from '../disk/log-image.ts';

/** What the checker can see of a node. It reads the disk itself instead of trusting reports. */
export interface ObservedNode {
  readonly id: NodeId;
  /** Position of the node in the cluster, from 0. */
  readonly position: number;
  /** Increases with each start. */
  readonly incarnation: number;
  readonly running: boolean;
  /** The core's own view after its latest step, or after its last step if the node is down. */
  readonly role: Role;
  readonly term: Term;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The index of the entry that set the core's membership; 0 for the initial one. */
  readonly membershipIndex: LogIndex;
  /** Whether the node would answer a read by its lease now. False while the node is down. */
  readonly holdsLease: boolean;
  /** Whether the core takes its disk for slow. */
  readonly isDiskSlow?: boolean;
  readonly disk: {
    /** Everything written, durable or not. */
    readonly log: LogView & {
      /** The last compacted membership, and those in the log. */
      readonly memberships: readonly StoredMembership[];
    };
    /** What is certain to survive a crash. */
    readonly durableLog: LogView;
    readonly durableHardState: HardState;
  };
  /** Every volume that it has had. What a lost one has acknowledged may still be counted. */
  readonly volumes?: readonly {
    readonly directory: DirectoryId;
    readonly disk: ObservedNode['disk'];
  }[];
  /** Metadata of the newest durable snapshot. */
  readonly snapshot: SnapshotMeta | null;
}

/** The stored vote. A node that waits for a log keeps a note in front of it. */
export function voteOf({ votedFor }: HardState): NodeId | null {
  return votedFor?.replace(/^\(.*\)/, '') || null;
}
