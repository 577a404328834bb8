import type { HistogramSource } from './histogram.ts';

/**
 * `local`: answered without the keyspace (PING, CLIENT). `read` and `write` go through consensus.
 */
export type CommandKind = 'read' | 'write' | 'local';

export const commandKinds: readonly CommandKind[] = ['read', 'write', 'local'];

/** Totals of one command since the process started. */
export interface CommandTotals {
  readonly name: string;
  readonly calls: number;
  /** Calls answered with an error. */
  readonly failures: number;
}

/** Consensus as this node sees it. */
export interface RaftSample {
  /** `follower`, `preCandidate`, `candidate`, `leader` or `learner`. */
  readonly role: string;
  readonly term: number;
  readonly leader: string | null;
  /** The number of voters, and whether this node is one of them. */
  readonly voters: number;
  readonly isVoter: boolean;
  /** Why this node is being rebuilt, if it is. */
  readonly rebuildReason?: string | undefined;
  /** How many members this node has begun to rebuild as the leader. */
  readonly rebuilds?: number;
  /** The members that belong to another cluster. */
  readonly foreignPeers?: readonly string[];
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  /** Whether the disk refused a write and the node waits for it to recover. */
  readonly suspended: boolean;
  /** Whether the disk is much slower than those of a majority. */
  readonly isDiskSlow?: boolean;
  /** How often a supervisor has replaced this member's process for hanging. Omitted without one. */
  readonly hangs?: number;
  /** How many slots the shard of this process owns. Omitted without shards. */
  readonly slots?: number;
  /** Whether the cluster does not use the shard of this process, so that it needs no leader. */
  readonly isSpare?: boolean;
  /** Campaigns of this node since its start. */
  readonly electionsStarted: number;
  /** Changes of leader that this node saw since its start. */
  readonly leaderChanges: number;
  readonly peers: readonly PeerSample[];
}

/**
 * The state of a peer. Values are null if this node cannot know them; only a leader knows its
 * followers' progress.
 */
export interface PeerSample {
  readonly id: string;
  readonly matchIndex: number | null;
  readonly standbyLagMs?: number | null;
  /** Entries in the leader's log that the peer is not known to hold. */
  readonly lagEntries: number | null;
  /** Time since the last contact. */
  readonly lastContactMs: number | null;
  readonly roundTripMs: number | null;
}

/** Clients and their traffic. All totals since the process start. */
export interface ClientSample {
  readonly connected: number;
  /** The setting `maxclients`, as it is in force. */
  readonly connectedMax?: number;
  /** Connections of libraries that needlessly take the node for a cluster. */
  readonly clusterDetecting?: number;
  readonly connectionsAccepted: number;
  readonly connectionsRejected: number;
  readonly subscribersDisconnected?: number;
  /** Logins with a wrong name or password. */
  readonly loginsFailed: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
  /** The recent mean. */
  readonly commandsPerSecond?: number;
  readonly ioThreads?: number;
  readonly ioThreadsMissing?: number;
  /** Of the main thread, from 0 to 1. */
  readonly utilization?: number;
  readonly freeCores?: number;
  readonly throttledShare?: number;
}

/** Commands of clients. */
export interface CommandSample {
  readonly totals: readonly CommandTotals[];
  /** Arrival to reply, in seconds. */
  readonly latencySeconds: Readonly<Record<CommandKind, HistogramSource>>;
  /** Error replies by prefix. */
  readonly errors: ReadonlyMap<string, number>;
}

/** The log and its writes. */
export interface LogSample {
  /** One synced write. */
  readonly fsyncSeconds: HistogramSource;
  readonly entriesPerWrite: HistogramSource;
  readonly entryBytes: HistogramSource;
  readonly commandsPerBatch: HistogramSource;
}

/** Checkpoints and the log since the last one. All totals since the process start. */
export interface PersistenceSample {
  readonly diskHealth?: DiskHealthSample;
  /** Whether the node is loading its checkpoint or replaying the log. */
  readonly loading: boolean;
  readonly checkpointInProgress: boolean;
  readonly checkpoints: number;
  readonly checkpointFailures: number;
  readonly checkpointFailuresInRow: number;
  /** End of the newest checkpoint in Unix ms; null if this process has made none. */
  readonly lastCheckpointMs: number | null;
  readonly lastCheckpointDurationMs: number | null;
  /** Size of the newest checkpoint; 0 if there is none. */
  readonly checkpointBytes: number;
  /** Log index of the newest checkpoint; 0 if there is none. */
  readonly checkpointIndex: number;
  readonly logBytes: number;
  readonly logFirstIndex: number;
  /** Checkpoints that this node sent to peers as leader. */
  readonly snapshotsSent: number;
  /** Checkpoints of a leader that replaced this node's state. */
  readonly snapshotsInstalled: number;
}

/** The continuous copy of the data outside the cluster. All totals since the process start. */
export interface BackupSample {
  /** Whether this node copies. The others stand by. */
  readonly isCopying: boolean;
  /** Age of the oldest write that is not copied yet. */
  readonly lagMs: number;
  /** Unix ms; null before the first time. */
  readonly lastSuccessMs: number | null;
  readonly failures: number;
  readonly checkpoints: number;
  readonly copiedBytes: number;
  /** Files that something else has removed or archived. Omitted means none. */
  readonly lostFiles?: number;
  readonly wasExchanged?: boolean;
  readonly keysChecksum?: number;
  /** Why the last attempt failed. Null or omitted if it succeeded. */
  readonly lastError?: string | null;
}

/** The link to the Redis that the cluster follows. It is the same on all members. */
export interface FollowingSample {
  readonly isLinked: boolean;
  /** Whether the Redis has data that the cluster could not take over. */
  readonly isDataMissing: boolean;
  /** How many keys the cluster does without, because Kiwi lacks their types. */
  readonly leftOutKeys: number;
}

/** Who can use the node without proving anything. */
export interface AccessSample {
  /** Whether clients in the network need no password. */
  readonly isOpenToClients: boolean;
  /** Unix ms; null without a certificate. */
  readonly certificateExpiresAtMs: number | null;
  readonly certificateFaults?: CertificateFaults;
}

export type CertificateFault =
  | 'expired'
  | 'not_yet_valid'
  | 'unknown_authority'
  | 'wrong_name'
  | 'wrong_usage'
  | 'unusable';

export interface CertificateFaults {
  /** Why peers refuse the certificate in use. */
  readonly refused: CertificateFault | null;
  /** Why the node keeps that certificate although its files have changed. */
  readonly kept: CertificateFault | null;
}

/** Whether the members hold the same data. All totals since the process start. */
export interface ComparisonSample {
  readonly comparisons: number;
  readonly rounds: number;
  /** The ids of the members that differ. */
  readonly differing: readonly string[];
}

/** Whether clocks agree. Keys expire by the log's clock, which leaders set. */
export interface ClockSample {
  /**
   * How far this node's clock is ahead of those of the other members; null while it is not known.
   */
  readonly offsetMs: number | null;
  /** How far the log's clock is ahead of the members' clocks. */
  readonly logAheadMs: number;
}

/** Keys and what they take. All totals since the process start. */
export interface DataSample {
  readonly keys: number;
  /** Keys with a time to live. */
  readonly expiringKeys: number;
  /** Estimated memory of keys and values. */
  readonly memoryBytes: number;
  /** Null without a limit. */
  readonly memoryBytesMax: number | null;
  /** The part of both that is on the JavaScript heap. */
  readonly heapBytes: number;
  readonly heapBytesMax: number | null;
  /** Whether the cluster refuses writes for lack of memory. */
  readonly isFull?: boolean;
  readonly tokens?: { readonly count: number; readonly memoryBytes: number };
  readonly hits: number;
  readonly misses: number;
  readonly expired: number;
  /** How long the oldest expired key, field or token has been waiting for its deletion. */
  readonly expiryLagMs?: number;
  readonly evicted: number;
  /** Clients that wait in a blocking command. */
  readonly blockedClients: number;
  /**
   * Size and used space of the volume with the data directory; null if the system does not tell.
   */
  readonly disk: { readonly bytes: number; readonly usedBytes: number } | null;
}

/** The data of a node that keeps only a part of them in memory. */
export interface StorageSample {
  /** It is false while the budget waits for older members. */
  readonly isOnDisk: boolean;
  readonly budgetBytes: number;
  readonly dataBytes: number;
  readonly storedBytes: number;
  readonly changedBytes: number;
  readonly mergeBacklogBytes: number;
  readonly runsPerStack: number;
  readonly largestJsonShare?: number;
  readonly largestBloomShare?: number;
  readonly hits: number;
  readonly misses: number;
  readonly reads: number;
  readonly blockingReads: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
}

/** A search index as this node has it. With shards, that is the part of one shard. */
export interface IndexSample {
  readonly name: string;
  readonly state: 'building' | 'ready' | 'failed';
  /** The share of the keys that its backfill has seen, from 0 to 1. */
  readonly progress: number;
  readonly documents: number;
  /** The keys whose values could not be indexed. */
  readonly failures: number;
  readonly bytes: number;
  /** The keys that have changed, and wait to be indexed. */
  readonly notedKeys: number;
  /** Why it has failed, or null. */
  readonly fault: string | null;
}

/** A change feed, or its part in this shard. */
export interface FeedSample {
  readonly name: string;
  readonly records: number;
  readonly bytes: number;
  readonly groupCount: number;
  /** The few that are furthest behind. */
  readonly groups: readonly {
    readonly name: string;
    readonly lag: number;
    readonly isTrimmed: boolean;
  }[];
}

/** A cluster with shards as a whole. */
export interface ShardsSample {
  readonly count: number;
  /** Moves that a rebalancing would make or finish. */
  readonly pendingMoves: number;
  /** The running change of their number. */
  readonly resharding?:
    | {
        readonly to: number;
        readonly slotsMoved: number;
        readonly slotsLeft: number;
        readonly waiting: string | null;
      }
    | undefined;
}

/**
 * The source of the metrics. A scrape calls each method once. Between scrapes, metrics cost only
 * the additions that keep the counters.
 */
export interface MetricsSource {
  raft(): RaftSample;
  clients(): ClientSample;
  commands(): CommandSample;
  log(): LogSample;
  /** Omitted by a node without checkpoints, which then has no such series. */
  persistence?(): PersistenceSample;
  /** Null or omitted without a backup. Then there are no such series. */
  backup?(): BackupSample | null;
  /** Null or omitted while the cluster follows no Redis. Then there are no such series. */
  following?(): FollowingSample | null;
  /** Omitted if clocks are not compared. Then there are no such series. */
  clocks?(): ClockSample;
  /** Omitted if members are not compared. Then there are no such series. */
  comparison?(): ComparisonSample;
  /** Omitted if access is not controlled. Then there are no such series. */
  access?(): AccessSample;
  /** Omitted by a source without data. Then there are no such series. */
  data?(): DataSample;
  /** Null or omitted if all data stay in memory. Then there are no such series. */
  storage?(): StorageSample | null;
  /** Omitted by a source without data. Then there are no such series. */
  feeds?(): readonly FeedSample[];
  /** Omitted by a source without data. Then there are no such series. */
  indexes?(): readonly IndexSample[];
  /** Null or omitted without shards. Then there are no such series. */
  shards?(): ShardsSample | null;
}

/** The state of the disk of a node that keeps its data there. */
export interface DiskHealthSample {
  readonly isDamaged: boolean;
  readonly isFull: boolean;
  readonly repairs: number;
  /** The end of the scan's last complete pass in Unix ms, or null. */
  readonly scannedAtMs: number | null;
}
