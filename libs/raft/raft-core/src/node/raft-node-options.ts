import { isDirectoryId, raftConfig } from '../core/config.ts';
import type { DirectoryConfig, LeaseReads, RaftConfig, RaftLimits } from '../core/config.ts';
import type { RaftEffect, RaftEvent } from '../core/events.ts';
import type { LogIndex, Member, NodeId, Random } from '../core/types.ts';
import { RaftError } from '../errors.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStorage } from '../ports/log-storage.ts';
import type { AsyncStateMachine, StateMachine } from '../ports/state-machine.ts';
import type { Transport } from '../ports/transport.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import { completeSnapshotOptions } from './snapshots/snapshot-options.ts';
import type { CompleteSnapshotOptions, SnapshotOptions } from './snapshots/snapshot-options.ts';

export interface RaftNodeOptions {
  readonly id: NodeId;
  /**
   * The initial members, including this node. They must be the same on every node of a new cluster.
   * Once the log contains members, those count instead, even after a restart. Empty for a joining
   * node, which waits until the leader of an existing cluster adds it.
   */
  readonly members: readonly Member[];
  readonly storage: LogStorage;
  /**
   * The storage is a part of this member's identity, so that its loss is harmless. See
   * `RaftConfig.ownDirectory`. If the storage turns out to be an old copy, the node fails, and the
   * `cause` has the code `RAFT_OLD_COPY`. Default: the id from `storage.directoryId`. With null, a
   * member must never start again under its id after it has lost its storage.
   */
  readonly ownDirectory?: DirectoryConfig | null;
  /**
   * Whether a leader may begin to record directories. Return false during a rolling upgrade, until
   * all members know directories and none will go back. Default: it may.
   */
  readonly mayRecordDirectories?: () => boolean;
  /**
   * Whether this node may campaign while its log is empty, and so begin a new cluster. Return false
   * if you know from elsewhere that the cluster exists. Default: it may.
   */
  readonly mayBootstrap?: () => boolean;
  readonly transport: Transport;
  readonly stateMachine: StateMachine;
  /**
   * Snapshots of the state machine. They allow the node to compact the log, to restart without
   * replaying all of it, and to bring back peers that were away for too long. Without them, the log
   * grows forever. All nodes must have the same setting, because a node without snapshots cannot
   * install one.
   */
  readonly snapshots?: SnapshotOptions;
  /** Default: the system's monotonic clock and timers. */
  readonly clock?: Clock;
  /** Default: the system's. */
  readonly random?: Random;
  /** Default 100. */
  readonly heartbeatIntervalMs?: number;
  /** Default: `heartbeatIntervalMs`. See `RaftConfig.idleHeartbeatIntervalMs`. */
  readonly idleHeartbeatIntervalMs?: number;
  /** Default 1000. */
  readonly electionTimeoutMinMs?: number;
  /** Default 2000. */
  readonly electionTimeoutMaxMs?: number;
  /** Default 0. It needs a transport that reports busy peers. See `RaftConfig.busyTimeoutMs`. */
  readonly busyTimeoutMs?: number;
  /**
   * Default 0. A leader whose disk is slow hands over, and `transferLeadership` avoids such a
   * member. See `RaftConfig.slowDiskTimeoutMs`.
   */
  readonly slowDiskTimeoutMs?: number;
  /** Default 20; null turns fast failover off. See `RaftConfig.fastFailoverDelayMaxMs`. */
  readonly fastFailoverDelayMaxMs?: number | null;
  /**
   * Default null. If set, a leader answers reads without asking a majority while it holds a lease.
   * All nodes must have the same setting. See `RaftConfig.leaseReads` and the README for the
   * assumptions.
   */
  readonly leaseReads?: LeaseReads | null;
  /**
   * Default false. If true, a leader under high load sends to some peers only once per tick. See
   * `RaftConfig.trailingPeers`.
   */
  readonly trailingPeers?: boolean;
  /**
   * Default false. If true, a write that a follower forwards takes one round trip among three
   * voters. See `RaftConfig.followerCommit`.
   */
  readonly followerCommit?: boolean;
  /**
   * The priority ranges from 0 to 1, and is 1 by default. A node with a lower priority campaigns
   * later than others. See `RaftConfig.priority`.
   */
  readonly priority?: number;
  readonly limits?: Partial<RaftLimits>;
  /**
   * The application clock for read indexes (`ReadPoint.stamp`), read on the leader. Default: always
   * 0.
   */
  readonly readStamp?: () => number;
  /**
   * Whether a member has applied enough of its log to serve as leader. `transferLeadership` refuses
   * any other target, and chooses one only if no voter is fit. Default: all are.
   */
  readonly isFitToLead?: (member: NodeId) => boolean;
  /**
   * Whether a learner that waits for its promotion may have it. The leader asks at every tick, and
   * not for `promote`. Default: all may.
   */
  readonly isFitToVote?: (learner: NodeId) => boolean;
  /**
   * Index up to which the state machine has already applied the log, if it stores its state on
   * disk. It takes the place of the state machine's `readAppliedIndex`.
   */
  readonly lastApplied?: LogIndex;
  /**
   * How long a node waits after a failed storage write before each new attempt. The time increases
   * up to 16-fold while the storage fails again soon after it recovered. Default 1000.
   */
  readonly storageRetryMs?: number;
  /**
   * Called after every step of the core with the event and its effects, before the effects are
   * executed: for traces, metrics and replays. It must be quick, must not call the node, and must
   * not change anything. If it throws, the node stops.
   */
  readonly trace?: (event: RaftEvent, effects: readonly RaftEffect[]) => void;
  /** Called after every disk write with its duration and size. */
  readonly onWrite?: (durationMs: number, entries: number, bytes: number) => void;
}

/** The options that `RaftNode` takes. They allow more than {@link RaftNodeOptions}. */
export type NodeOptions<Result = unknown> = Omit<RaftNodeOptions, 'members' | 'stateMachine'> & {
  /**
   * See `RaftNodeOptions.members`. Leave it out after `foundCluster`, and once a node has joined.
   * The node then refuses to start from an emptied log. With an empty list, it is rebuilt instead.
   */
  readonly members?: readonly Member[] | undefined;
  readonly stateMachine: AsyncStateMachine<Result>;
};

/** The options of a node, validated and with defaults. */
export interface NodeSettings {
  readonly options: NodeOptions;
  /** The members until the log names others. */
  readonly members: readonly Member[];
  readonly isStateOnDisk: boolean;
  readonly entryBytesMax: number;
  readonly config: RaftConfig;
  readonly snapshots: CompleteSnapshotOptions | null;
  readonly clock: Clock;
  readonly random: Random;
  readonly storageRetryMs: number;
}

/**
 * An append holds at most this share of a message as data, because a tiny entry takes many times
 * its size on the wire.
 */
const appendShare = 1 / 32;

/** @throws RaftError `RAFT_INVALID_CONFIG` */
export function nodeSettings(options: NodeOptions): NodeSettings {
  const { id, members = [], snapshots, clock = systemClock, random = systemRandom } = options;
  const { storageRetryMs = 1000, stateMachine, storage, transport, lastApplied } = options;
  if (id === undefined) refuse('the option id is missing');
  if (typeof stateMachine?.apply !== 'function') refuse('stateMachine must have the method apply');
  if (typeof storage?.open !== 'function') refuse('storage must be a log storage');
  if (typeof transport?.start !== 'function') refuse('transport must be a transport');
  if (!(storageRetryMs > 0)) refuse('storageRetryMs must be above 0');
  checkMembers(id, members);
  const { ownDirectory, ...others } = options;
  if (ownDirectory === undefined && storage.directoryId === undefined) {
    refuse(
      'the storage has no method directoryId, so a member that loses it could undo committed ' +
        'entries. Add that method (docs/directories.md), or accept the risk with ownDirectory: null',
    );
  }
  const entryBytesMax = transport.messageBytesMax ?? Infinity;
  const complete =
    snapshots === undefined ? null : completeSnapshotOptions(snapshots, entryBytesMax);
  const isStateOnDisk = (lastApplied ?? stateMachine.readAppliedIndex) !== undefined;
  if (isStateOnDisk && complete !== null && complete.store.openKeeping === undefined) {
    refuse('a state on disk needs a snapshot store with openKeeping, such as FileSnapshotStore');
  }
  const config = raftConfig({ ...others, ...(ownDirectory && { ownDirectory }) });
  const appendBytesMax = Math.min(
    config.limits.appendBytesMax,
    Math.ceil(entryBytesMax * appendShare),
  );
  return {
    options,
    members,
    isStateOnDisk,
    entryBytesMax,
    config: { ...config, limits: { ...config.limits, appendBytesMax } },
    snapshots: complete,
    clock,
    random,
    storageRetryMs,
  };
}

/** Completes the settings with the id of the open storage. */
export async function withOwnDirectory(settings: NodeSettings): Promise<NodeSettings> {
  const { id, storage } = settings.options;
  const directory = await storage.directoryId?.(id);
  if (!isDirectoryId(directory))
    refuse(`storage.directoryId must give a whole number from 1 to 2^53 - 1, not ${directory}`);
  return { ...settings, config: { ...settings.config, ownDirectory: { id: directory } } };
}

function checkMembers(id: NodeId, members: readonly Member[]): void {
  const odd = members.findIndex(({ role }) => role !== 'voter' && role !== 'learner');
  if (odd >= 0) refuse(`members[${odd}].role must be 'voter' or 'learner'`);
  const ids = new Set(members.map((member) => member.id));
  if (ids.size > 0 && !ids.has(id)) refuse(`${id} is not one of the members`);
  if (ids.size !== members.length) refuse('two members have the same id');
}

function refuse(text: string): never {
  throw new RaftError('RAFT_INVALID_CONFIG', text);
}
