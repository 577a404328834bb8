import { RaftError } from '../errors.ts';
import type { DirectoryId, NodeId } from './types.ts';

/** Bounds on what a core keeps and sends. All have defaults, see {@link defaultLimits}. */
export interface RaftLimits {
  /**
   * Maximum size of the entry data in one append message. One entry is always sent, however large.
   * Larger messages increase throughput; smaller ones let a new leader's entries overtake sooner.
   */
  readonly appendBytesMax: number;
  /** Maximum number of append messages in flight to one peer. */
  readonly inflightMessagesMax: number;
  /**
   * Maximum size of the entry data in flight to one peer. Throughput to a peer is at most this
   * divided by the round-trip time.
   */
  readonly inflightBytesMax: number;
  /** A leader answers `overloaded` when the uncommitted entries exceed this size. */
  readonly uncommittedBytesMax: number;
  /** A leader answers `overloaded` when there are more uncommitted entries than this. */
  readonly uncommittedEntriesMax: number;
  /**
   * Size of the durable entries kept in memory for lagging peers and for apply. Older ones are read
   * from storage. Entries that are not durable yet are kept in addition.
   */
  readonly memoryBytesMax: number;
  /** Maximum number of reads that wait for a read index. Further ones are answered `overloaded`. */
  readonly pendingReadsMax: number;
}

const mebibyte = 1024 * 1024;

export const defaultLimits: RaftLimits = {
  appendBytesMax: mebibyte,
  inflightMessagesMax: 256,
  inflightBytesMax: 64 * mebibyte,
  uncommittedBytesMax: 256 * mebibyte,
  uncommittedEntriesMax: 250_000,
  memoryBytesMax: 8 * mebibyte,
  pendingReadsMax: 100_000,
};

/** The assumption behind lease reads. */
export interface LeaseReads {
  /**
   * Maximum deviation of any node's monotonic clock rate from the true rate, as a fraction: 0.05
   * for 5 per cent. It must be at least 0 and below 1.
   */
  readonly maxClockDrift: number;
}

/** The storage of a node, as a part of its identity. */
export interface DirectoryConfig {
  readonly id: DirectoryId;
}

/** What a {@link RaftCore} is configured with. Times are in milliseconds. */
export interface RaftConfig {
  readonly id: NodeId;
  /**
   * With it on all members, the log records their directories. A member that has lost its storage
   * then does not count, and is rebuilt without a request. A cluster begins only if all its initial
   * voters are empty. See `docs/directories.md`.
   */
  readonly ownDirectory?: DirectoryConfig;
  /** Interval of a leader's heartbeats. Default of `RaftNode`: 100. */
  readonly heartbeatIntervalMs: number;
  /**
   * Their interval while nothing else happens and every peer answers. It should be a multiple of
   * `heartbeatIntervalMs`, which is the default, and the same on all nodes. It has no effect with a
   * priority below 1, or if `electionTimeoutMinMs` is not two heartbeat intervals longer.
   */
  readonly idleHeartbeatIntervalMs?: number;
  /**
   * A follower campaigns after a random time without a message from the leader, between these two
   * limits. The lower one is also how long votes are refused after a message from a leader, and how
   * long a leader continues without a majority.
   */
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  /**
   * A peer that gives signals that it is busy counts as present for this long after its last
   * message. A busy leader is not replaced, and a leader does not resign because its followers are
   * busy. A signal confirms nothing: no entry, no read and no lease. Default 0: signals do not
   * count.
   */
  readonly busyTimeoutMs?: number;
  /**
   * A node's disk is slow when its writes have been late for this long in a row: they take five
   * times as long as a majority needs, and at least 250 ms. Such a node has the priority 0,
   * declines transfers, and gets new entries without waiting for its disk. It is quick again after
   * 15 times as long without a late write. Default 0: no disk counts as slow.
   */
  readonly slowDiskTimeoutMs?: number;
  /**
   * When its leader's connection closes, a follower pre-campaigns after a random delay of up to
   * this long, without waiting for the election time-out. Null: it waits.
   */
  readonly fastFailoverDelayMaxMs: number | null;
  /**
   * A leader answers reads by itself while a majority has promised to elect nobody else. Null (the
   * default): it asks a majority for each batch of reads. ALL nodes must have the same setting and
   * the same election time-outs, because a node without it promises nothing. Turns fast failover
   * off.
   */
  readonly leaseReads: LeaseReads | null;
  /**
   * Under high load, a leader immediately sends entries and commit indexes only to the peers that
   * acknowledge first, as many as form a majority with it. The other peers (voters and learners)
   * trail: they receive everything together at the next tick. Each saved message saves its receiver
   * a sync and an answer. A trailing peer is at most one tick behind the others. A peer that waits
   * for entries itself never trails. Default false.
   */
  readonly trailingPeers: boolean;
  /**
   * With up to three voters, a follower commits an entry once both it and the leader have synced
   * it, which saves its forwarded writes a round trip (see `peerAwaits`). It may then apply entries
   * before the leader does, and all reads wait for those, also with a lease. It takes effect when
   * all voters have it. Default false.
   */
  readonly followerCommit?: boolean;
  /**
   * How early this node campaigns, from 0 to 1 (the default). At 0, it waits longer by
   * `electionTimeoutMaxMs` minus `electionTimeoutMinMs`, so that every node of priority 1 can
   * campaign first. A leader transfers leadership to a voter of higher priority once that voter has
   * been up to date for `electionTimeoutMaxMs`.
   */
  readonly priority: number;
  readonly limits: RaftLimits;
}

/** Completes a configuration with the defaults. @throws RaftError `RAFT_INVALID_CONFIG` */
export function raftConfig(
  options: { readonly id: NodeId; readonly limits?: Partial<RaftLimits> | undefined } & Partial<
    Omit<RaftConfig, 'id' | 'limits'>
  >,
): RaftConfig {
  const { leaseReads = null, fastFailoverDelayMaxMs = 20 } = options;
  const config: RaftConfig = {
    id: options.id,
    ...(options.ownDirectory !== undefined && { ownDirectory: options.ownDirectory }),
    heartbeatIntervalMs: options.heartbeatIntervalMs ?? 100,
    idleHeartbeatIntervalMs: options.idleHeartbeatIntervalMs ?? options.heartbeatIntervalMs ?? 100,
    electionTimeoutMinMs: options.electionTimeoutMinMs ?? 1000,
    electionTimeoutMaxMs: options.electionTimeoutMaxMs ?? 2000,
    busyTimeoutMs: options.busyTimeoutMs ?? 0,
    slowDiskTimeoutMs: options.slowDiskTimeoutMs ?? 0,
    // A closed connection does not end a lease: the leader may still be alive and answer reads.
    fastFailoverDelayMaxMs: leaseReads === null ? fastFailoverDelayMaxMs : null,
    leaseReads,
    trailingPeers: options.trailingPeers ?? false,
    followerCommit: options.followerCommit ?? false,
    priority: options.priority ?? 1,
    limits: { ...defaultLimits, ...options.limits },
  };
  checkConfig(config);
  return config;
}

export function idleIntervalMs(config: RaftConfig): number {
  return config.idleHeartbeatIntervalMs ?? config.heartbeatIntervalMs;
}

/** After this much silence, a heartbeat or its answer is missing even in an idle cluster. */
export function overdueMs(config: RaftConfig): number {
  return idleIntervalMs(config) + config.heartbeatIntervalMs / 2;
}

export function isDirectoryId(value: unknown): value is DirectoryId {
  return Number.isSafeInteger(value) && (value as number) > 0;
}

function checkConfig(config: RaftConfig): void {
  const { heartbeatIntervalMs, electionTimeoutMinMs, electionTimeoutMaxMs } = config;
  const refuse = (text: string): never => {
    throw new RaftError('RAFT_INVALID_CONFIG', text);
  };
  if (config.id === '') refuse('the node id is empty');
  const { id: directory } = config.ownDirectory ?? { id: 1 };
  if (!isDirectoryId(directory))
    refuse('ownDirectory.id must be a whole number from 1 to 2^53 - 1');
  if (!(heartbeatIntervalMs > 0)) refuse('heartbeatIntervalMs must be above 0');
  if (!(idleIntervalMs(config) >= heartbeatIntervalMs)) {
    refuse('idleHeartbeatIntervalMs must not be below heartbeatIntervalMs');
  }
  if (!(electionTimeoutMinMs > heartbeatIntervalMs)) {
    refuse('electionTimeoutMinMs must be above heartbeatIntervalMs');
  }
  if (!(electionTimeoutMaxMs >= electionTimeoutMinMs)) {
    refuse('electionTimeoutMaxMs must not be below electionTimeoutMinMs');
  }
  if (!((config.busyTimeoutMs ?? 0) >= 0)) refuse('busyTimeoutMs must not be below 0');
  if (!((config.slowDiskTimeoutMs ?? 0) >= 0)) refuse('slowDiskTimeoutMs must not be below 0');
  const drift = config.leaseReads?.maxClockDrift ?? 0;
  if (!(drift >= 0 && drift < 1)) refuse('leaseReads.maxClockDrift must be from 0 to below 1');
  if (!(config.priority >= 0 && config.priority <= 1)) refuse('priority must be from 0 to 1');
  for (const [name, value] of Object.entries(config.limits)) {
    if (!(value > 0)) refuse(`limits.${name} must be above 0`);
  }
}
