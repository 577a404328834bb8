import type { NameTrouble } from '@kiwi/kernel/names';
import type { ClusterAnswer, ClusterRequest } from './cluster/cluster-request.ts';

/** What the admin API needs from a node. The application implements it. */
export interface AdminPort {
  /**
   * Changes the cluster, on any node. `ClusterAdmin` implements it. Rejects with a ClusterError.
   */
  readonly cluster: { execute(request: ClusterRequest): Promise<ClusterAnswer> };
  /**
   * Completes the backup of the cluster. Rejects with a ClusterError: `no_leader` on another node
   * than the leader, `refused` when there is no backup or it failed.
   */
  backup(): Promise<BackupAnswer>;
  status(): NodeStatus;
  /** All members, this node included. */
  members(): readonly MemberStatus[];
  /** Not ok when only a restart helps, for example after damage was found in the log on disk. */
  health(): Condition;
  /**
   * Ok when there is a leader and this node has applied up to a read index, so that a read sent now
   * would be answered. With shards, the first process of a machine also answers for the others,
   * unless the scope is `process`.
   */
  ready(scope?: 'machine' | 'process'): Condition | Promise<Condition>;
  /**
   * The metrics in a Prometheus exposition format.
   * @param showsNames whether labels may hold text that users have chosen
   */
  metrics(showsNames: boolean): Promise<{ readonly contentType: string; readonly text: string }>;
}

/** A finished backup. */
export interface BackupAnswer {
  /** The directory or store. */
  readonly target: string;
  /** It contains everything up to this log index. */
  readonly index: number;
  /** Files that earlier moments need, and that something else has removed or archived. */
  readonly lostFiles?: number;
  /** With encryption: the keys that its files need, each with its position in the file, or 0. */
  readonly keys?: readonly { readonly id: string; readonly position: number }[];
}

/** `reason` is one sentence that says why a condition is not ok, or null. */
export interface Condition {
  readonly ok: boolean;
  readonly reason: string | null;
  /**
   * Only set while the data is being loaded at the start. Such a node is alive (`health`) but not
   * ready.
   */
  readonly loading?: LoadingStatus;
  /** Problems that need an operator's attention although the node works: one sentence each. */
  readonly warnings?: readonly string[];
}

/** Progress of loading at the start. */
interface LoadingStatus {
  readonly loadedBytes: number;
  readonly totalBytes: number;
}

/** The state of this node, and its view of consensus. */
export interface NodeStatus {
  readonly nodeId: number;
  /** The address for peers and clients: `host:port`. */
  readonly address: string;
  /** In a cluster with shards: which of them this process is for, and on which machine. */
  readonly shard?: { readonly index: number; readonly count: number; readonly machine: number };
  /** Kiwi's version. */
  readonly version: string;
  /** `standalone`: a cluster with one node that was not configured as a cluster. */
  readonly mode: 'standalone' | 'cluster';
  /** `follower`, `preCandidate`, `candidate`, `leader` or `learner`. */
  readonly role: string;
  readonly term: number;
  readonly leaderId: number | null;
  readonly leaderAddress: string | null;
  readonly commitIndex: number;
  /** Term of the entry at `commitIndex`. Undefined when the log no longer contains it. */
  readonly commitTerm?: number;
  readonly lastApplied: number;
  readonly lastIndex: number;
  /** Term of the entry at `lastIndex`. */
  readonly lastTerm?: number;
  readonly uptimeMs: number;
  /** The id of this node's data directory, and whether its cluster records such ids. */
  readonly directory?: { readonly id: number; readonly isRecorded: boolean };
  /** Why this node is being rebuilt, and what delays that. Undefined while it is not. */
  readonly rebuild?: {
    readonly reason: 'empty_directory' | 'former_directory' | 'old_copy' | 'differs' | 'damaged';
    readonly obstacle: string | null;
  };
  /** The ids that the cluster refuses for good. */
  readonly removedIds?: readonly number[];
  /** Why this node has no leader, if that is more than a member that is down. */
  readonly waiting?: string;
  /** The members at whose addresses nodes of another cluster answer. Undefined without any. */
  readonly foreignPeers?: readonly number[];
  /** The members whose committed logs differ from this one at `index`. Undefined without any. */
  readonly forks?: readonly { readonly nodeId: number; readonly index: number }[];
  /** It is true if the settings would make this member a cluster of one after a lost disk. */
  readonly bootstrapsAlone?: boolean;
  /** Since when it has waited for the operator to finalize an upgrade, in Unix ms. */
  readonly upgradeHeldSinceMs?: number;
  /** The members whose data this node has seen differ. Undefined when there are none. */
  readonly differences?: readonly MemberDifference[];
  /** The damage in this node's checkpoint, and what prevents its repair. Undefined without any. */
  readonly damage?: { readonly error: string; readonly obstacle: string | null };
  /** Why this node's disk can take no more data. Undefined while it can. */
  readonly diskShortage?: string;
  /** Who is out of which memory, while the cluster refuses writes for that reason. */
  readonly memoryShortage?: string;
  /** How many checkpoints have failed in a row, and why the last did. Undefined after a success. */
  readonly checkpointFailures?: { readonly count: number; readonly error: string };
  /** The search indexes as this node has them. Undefined when there are none. */
  readonly indexes?: readonly IndexReport[];
  /** Undefined without `cluster.preferred_leaders`. */
  readonly leaderPreference?: {
    readonly preferred: readonly number[];
    /** Why this node leads although it is not preferred. It is null on all other nodes. */
    readonly obstacle: string | null;
  };
  /** The names whose look-ups are slow or fail at this node. Undefined without any. */
  readonly lookups?: readonly NameTrouble[];
}

interface MemberDifference {
  readonly nodeId: number;
  /** `slot 12`, `scripts` or `users`. */
  readonly area: string;
  /** The log index at which it was last seen. */
  readonly index: number;
  /** False if no majority agreed, so that this member may be the one that is right. */
  readonly isOutvoted: boolean;
}

/**
 * A member. Values that this node cannot know are null: only the leader knows the progress of its
 * followers.
 */
export interface MemberStatus {
  readonly nodeId: number;
  readonly address: string;
  readonly role: 'voter' | 'learner';
  readonly health: 'healthy' | 'suspected' | 'failed' | 'unknown';
  /** Time since the last message from the member; 0 for this node itself. */
  readonly lastContactMs: number | null;
  readonly matchIndex: number | null;
  readonly roundTripMs: number | null;
  readonly isLeader: boolean;
  readonly isSelf: boolean;
  /** It is true if the member has another data directory than it had, and does not vote yet. */
  readonly isRebuilding?: boolean;
  /** Only a standby has it. The lag is the age of the oldest write that it lacks. */
  readonly standby?: { readonly lagMs: number | null };
}

/** What the status says of one search index. */
interface IndexReport {
  readonly name: string;
  readonly state: string;
  readonly progress: number;
  readonly documents: number;
  readonly failures: number;
  readonly bytes: number;
  readonly fault: string | null;
}
