import type { CoreState } from './core-state.ts';
import type { Fork } from './histories/forks.ts';
import type { Replication } from './replication.ts';
import type { LogIndex, Membership, NodeId, PeerMode, Role, Term } from './types.ts';

/** A leader's view of one peer. */
export interface PeerStatus {
  readonly id: NodeId;
  /** `snapshot`: the peer needs compacted entries. */
  readonly mode: PeerMode;
  /** Highest entry known to be durable on the peer. */
  readonly matchIndex: LogIndex;
  /** Next entry to send. */
  readonly nextIndex: LogIndex;
  /** Append messages sent and not yet acknowledged. */
  readonly inflight: number;
  readonly inflightBytes: number;
  /** Milliseconds since the last message from the peer, as of the last tick. */
  readonly lastContactMs: number;
  /** With `slowDiskTimeoutMs`: whether the peer reports the priority 0, as a slow disk makes it. */
  readonly isDiskSlow?: boolean;
}

/** A summary of a core's state, for observers and tests. */
export interface RaftStatus {
  readonly id: NodeId;
  readonly role: Role;
  readonly term: Term;
  readonly votedFor: NodeId | null;
  readonly leader: NodeId | null;
  /** Index of the newest durable snapshot, or 0 when there is none. */
  readonly snapshotIndex: LogIndex;
  /** First entry still in the log. */
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** Last entry known to be durable here. A checkpoint must not be newer than this. */
  readonly persistedIndex: LogIndex;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly membership: Membership;
  /** Whether the membership is not known to be committed, so that a new leader may undo it. */
  readonly isMembershipPending?: boolean;
  /** A disk write failed. The node neither votes nor acknowledges until it is restarted. */
  readonly writeFailed: boolean;
  /** Whether the disk is much slower than a majority's; see `RaftConfig.slowDiskTimeoutMs`. */
  readonly isDiskSlow?: boolean;
  /** Empty unless leader. */
  readonly peers: readonly PeerStatus[];
  /** Whether this leader still sends entries to a removed member, to tell it of its removal. */
  readonly hasPartingPeers?: boolean;
  /**
   * The members that have last answered this leader or candidate from other directories than the
   * recorded ones. Missing if there are none.
   */
  readonly uncounted?: readonly NodeId[];
  /** Whether this node does not campaign, because it lacks a log that it knows to exist. */
  readonly isCatchingUp?: boolean;
  /** The peers whose committed logs differ from this one. Missing if there are none. */
  readonly forks?: readonly Fork[];
  /** A peer that has committed entries which this leaderless node lacks, so that it cannot lead. */
  readonly peerAhead?: NodeId;
}

/** What a core has learned about the directories of its peers. */
interface PeerFindings {
  readonly uncounted: readonly NodeId[];
  readonly forks: readonly Fork[];
  readonly peerAhead: NodeId | null;
}

export function statusOf(
  state: CoreState,
  replication: Replication,
  { uncounted, forks, peerAhead }: PeerFindings,
): RaftStatus {
  const { log, id, role, term, votedFor, leader, membership, writeFailed } = state;
  return {
    id,
    role,
    term,
    votedFor,
    leader,
    snapshotIndex: state.snapshotIndex,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    persistedIndex: log.persistedIndex,
    commitIndex: log.commitIndex,
    appliedIndex: log.appliedIndex,
    membership,
    ...(state.membershipIndex > log.commitIndex && { isMembershipPending: true }),
    writeFailed,
    ...(state.isDiskSlow && { isDiskSlow: true }),
    peers: replication.status(),
    ...(replication.hasPartingPeers && { hasPartingPeers: true }),
    ...(uncounted.length > 0 && { uncounted }),
    ...(state.isCatchingUp && { isCatchingUp: true }),
    ...(forks.length > 0 && { forks }),
    ...(peerAhead !== null && leader === null && { peerAhead }),
  };
}
