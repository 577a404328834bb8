import type { RaftMessage, SnapshotChunk } from './messages.ts';
import type {
  Entry,
  HardState,
  LogIndex,
  Membership,
  MembershipChange,
  MonotonicMs,
  NodeId,
  RequestId,
  Role,
  SnapshotMeta,
  Term,
  WriteTicket,
} from './types.ts';

/** All events of a core. `step(event)` is synchronous and returns all consequences. */
export type RaftEvent =
  /**
   * Time has passed. This is the only source of time, and `now` never goes back. A driver that
   * idles (see `RaftCore.isIdle`) says in `aheadMs` for how long. A leader then keeps to the idle
   * interval, and sends the heartbeats that would become due meanwhile.
   */
  | {
      readonly type: 'tick';
      readonly now: MonotonicMs;
      readonly aheadMs?: number;
      /** Learners that a leader must not promote by itself now. */
      readonly unfit?: readonly NodeId[];
      /** Whether a leader must not begin to record directories now. */
      readonly holdsDirectories?: boolean;
      /** Whether this node must not campaign while its log is empty. */
      readonly holdsBootstrap?: boolean;
    }
  /** `now` is used as for `readIndex`, for the reads of followers. */
  | {
      readonly type: 'message';
      readonly from: NodeId;
      readonly message: RaftMessage;
      readonly now?: MonotonicMs;
    }
  /** Proposes one log entry per element of `data`, all or none. */
  | { readonly type: 'propose'; readonly id: RequestId; readonly data: readonly Uint8Array[] }
  /**
   * Requests a linearizable read index, also on followers. `now` is the ticks' clock, read after
   * the request was made and just before this step. Without it, no lease is used, and reads are
   * batched as if all peers were near.
   */
  | { readonly type: 'readIndex'; readonly id: RequestId; readonly now?: MonotonicMs }
  /** The write of the `persist` effect with this ticket, and all writes before it, are durable. */
  | { readonly type: 'persisted'; readonly ticket: WriteTicket }
  /**
   * A disk write failed. A leader resigns, and the node stops acknowledging until it is restarted.
   */
  | { readonly type: 'writeFailed'; readonly ticket: WriteTicket }
  /**
   * The answer to a `loadEntries` effect. `entries` may stop early, but contains at least one
   * unless they are compacted.
   */
  | { readonly type: 'entriesLoaded'; readonly peer: NodeId; readonly entries: readonly Entry[] }
  /** The state machine has applied all entries up to this index. */
  | { readonly type: 'applied'; readonly index: LogIndex }
  /**
   * A snapshot of this node's state at `index` is durable, and entries up to `compactTo` (not above
   * `index`) are no longer needed here. Entries that a peer will need after the snapshot it is
   * currently receiving are kept anyway.
   */
  | { readonly type: 'snapshotSaved'; readonly index: LogIndex; readonly compactTo: LogIndex }
  /** The answer to a `loadSnapshot` effect; null when it cannot be read. */
  | {
      readonly type: 'snapshotLoaded';
      readonly peer: NodeId;
      readonly transfer: number;
      readonly sequence: number;
      readonly loaded: { readonly snapshot: SnapshotMeta; readonly chunk: SnapshotChunk } | null;
    }
  /**
   * The answer to a `storeSnapshot` effect, except for the last chunk. If `stored` is false, the
   * transfer must start over.
   */
  | {
      readonly type: 'snapshotStored';
      readonly from: NodeId;
      readonly transfer: number;
      readonly sequence: number;
      readonly stored: boolean;
    }
  /**
   * The answer to a `storeSnapshot` effect with the last chunk, if it succeeded. The state machine
   * now has this state.
   */
  | {
      readonly type: 'snapshotInstalled';
      readonly from: NodeId;
      readonly transfer: number;
      readonly snapshot: SnapshotMeta;
    }
  /**
   * The transport lost its connection to this peer or could not establish it. Sent messages may be
   * lost.
   */
  | { readonly type: 'peerUnreachable'; readonly peer: NodeId }
  /** This peer closed its connection, most likely because its process died. */
  | { readonly type: 'peerClosed'; readonly peer: NodeId }
  /** This peer is alive, but a long computation blocks it; see `RaftConfig.busyTimeoutMs`. */
  | { readonly type: 'peerBusy'; readonly peer: NodeId }
  /**
   * The peer has forwarded a request of its own client to this leader, and answers it once the
   * entry is applied there. For a while, the leader sends it entries immediately; see
   * `RaftConfig.trailingPeers` and `RaftConfig.followerCommit`.
   */
  | { readonly type: 'peerAwaits'; readonly peer: NodeId }
  /** Transfers leadership to `target`, or to the most up-to-date voter when it is null. */
  | { readonly type: 'transferLeadership'; readonly id: RequestId; readonly target: NodeId | null }
  /** Answered with `done` when the new configuration alone is in force and committed. */
  | {
      readonly type: 'changeMembership';
      readonly id: RequestId;
      readonly change: MembershipChange;
    };

/** Everything that a core requests from its driver. Effects must be executed in order. */
export type RaftEffect =
  /**
   * ONE atomic, synced batch. Tickets increase by one. `persisted` may acknowledge several at once.
   */
  | {
      readonly type: 'persist';
      readonly ticket: WriteTicket;
      readonly hardState: HardState | null;
      /**
       * Replaces the whole log by this snapshot, so that the log ends at its index and contains no
       * entries. Applies before everything else in the batch. Null in nearly all writes.
       */
      readonly reset: SnapshotMeta | null;
      /** Delete entries from this index on before writing `entries`. Null: delete none. */
      readonly truncateFrom: LogIndex | null;
      readonly entries: readonly Entry[];
    }
  /** `after`: hold the message back until this write is durable. Null: send it immediately. */
  | {
      readonly type: 'send';
      readonly to: NodeId;
      readonly message: RaftMessage;
      readonly after: WriteTicket | null;
    }
  /** Entries up to `index` are committed and may be applied in order. */
  | { readonly type: 'commit'; readonly index: LogIndex }
  /**
   * Requests entries for a peer that lags behind the core's memory. Read them and answer with
   * `entriesLoaded`.
   */
  | {
      readonly type: 'loadEntries';
      readonly peer: NodeId;
      readonly from: LogIndex;
      /** The range includes this index. */
      readonly to: LogIndex;
      readonly bytesMax: number;
    }
  /** The storage may remove entries up to `index`. */
  | { readonly type: 'compact'; readonly index: LogIndex; readonly term: Term }
  /**
   * Read chunk `sequence` of a snapshot for a peer and answer with `snapshotLoaded`. 0 opens the
   * newest snapshot for a new transfer, which replaces any earlier one to this peer. Any other
   * number is the next one in sequence.
   */
  | {
      readonly type: 'loadSnapshot';
      readonly peer: NodeId;
      readonly transfer: number;
      readonly sequence: number;
    }
  /** This transfer has ended, successfully or not, so its snapshot need not stay open. */
  | { readonly type: 'endSnapshot'; readonly peer: NodeId; readonly transfer: number }
  /**
   * Check and store a received chunk, and answer with `snapshotStored`. After the last one, stop
   * applying, install the snapshot, continue after its index, and answer with `snapshotInstalled`.
   * Sequence 0 begins a new transfer, which replaces any earlier one.
   */
  | {
      readonly type: 'storeSnapshot';
      readonly from: NodeId;
      readonly transfer: number;
      readonly snapshot: SnapshotMeta;
      readonly sequence: number;
      readonly chunk: SnapshotChunk;
    }
  | { readonly type: 'respond'; readonly id: RequestId; readonly result: RaftResponse }
  | { readonly type: 'notify'; readonly notification: RaftNotification };

/**
 * The answer to a request event. `accepted` is provisional: the entries are in the leader's log,
 * not yet committed.
 */
export type RaftResponse =
  | {
      readonly type: 'accepted';
      readonly term: Term;
      readonly firstIndex: LogIndex;
      readonly lastIndex: LogIndex;
    }
  /**
   * The read may be served once `index` is applied. `stamp`: the leader's application clock, or
   * null on the leader itself. `leased`: it was confirmed by this leader's lease, at the time given
   * in the request.
   */
  | {
      readonly type: 'readReady';
      readonly index: LogIndex;
      readonly stamp: number | null;
      readonly leased?: true;
    }
  | { readonly type: 'done' }
  | { readonly type: 'notLeader'; readonly leader: NodeId | null }
  /** A queue is full. The request will not be committed. */
  | { readonly type: 'overloaded' }
  /** Rejected for this reason. The request will not be committed. */
  | { readonly type: 'rejected'; readonly reason: string }
  /**
   * The request was started, but leadership was lost before its end. The next leader completes or
   * reverts it.
   */
  | { readonly type: 'indeterminate'; readonly reason: string };

/** A notification informs observers, such as metrics, logs and traces. */
export type RaftNotification =
  | { readonly type: 'role'; readonly role: Role; readonly term: Term }
  | { readonly type: 'leader'; readonly leader: NodeId | null; readonly term: Term }
  | { readonly type: 'election'; readonly term: Term; readonly pre: boolean }
  /**
   * The members in force, beginning with the entry at `index` (0 for the initial members). Also
   * sent at the start.
   */
  | { readonly type: 'membership'; readonly membership: Membership; readonly index: LogIndex }
  | { readonly type: 'truncated'; readonly from: LogIndex }
  /** A snapshot was saved by this node, received from the leader, or sent to a peer. */
  | {
      readonly type: 'snapshot';
      readonly action: 'saved' | 'installed' | 'sent';
      readonly index: LogIndex;
      readonly peer: NodeId | null;
    }
  /** This node goes on waiting for its busy leader, or as leader for a busy voter. */
  | { readonly type: 'peerBusy'; readonly peer: NodeId }
  /** This node's disk has become slow, or quick again; see `RaftConfig.slowDiskTimeoutMs`. */
  | { readonly type: 'diskPace'; readonly isSlow: boolean }
  /** This leader has recorded another directory of a member, which is a learner meanwhile. */
  | { readonly type: 'directoryReplaced'; readonly peer: NodeId }
  /**
   * A peer knows that this directory has held an entry that it lacks. The core takes no further
   * part. Start the member again with an empty storage and a new directory id.
   */
  | { readonly type: 'oldCopy'; readonly peer: NodeId; readonly heldIndex: LogIndex }
  /** A message of a member was dropped, because its log began apart from this one. */
  | { readonly type: 'otherCluster'; readonly peer: NodeId }
  /**
   * A message of a member was dropped, because the two logs have committed different entries at
   * `index`. If that member leads, this node cannot serve. It keeps its log.
   */
  | {
      readonly type: 'fork';
      readonly peer: NodeId;
      readonly index: LogIndex;
      readonly isLeader: boolean;
    }
  /** Entries up to `index` have been removed from the log. */
  | { readonly type: 'compacted'; readonly index: LogIndex }
  | {
      readonly type: 'peerMode';
      readonly peer: NodeId;
      readonly mode: 'probe' | 'replicate' | 'snapshot';
    };

/** When the step was started, if the driver provides the time. */
export function timeOf(event: RaftEvent): MonotonicMs | null {
  const { type } = event;
  return type === 'tick' || type === 'message' || type === 'readIndex' ? (event.now ?? null) : null;
}
