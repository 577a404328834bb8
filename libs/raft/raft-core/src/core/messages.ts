import type { DirectoryId, Entry, History, LogIndex, SnapshotMeta, Term } from './types.ts';

/**
 * Every message contains the sender's term. A receiver with an older term adopts it, except for
 * pre-votes.
 */
export type RaftMessage =
  | PreVoteRequest
  | PreVoteResponse
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | SnapshotRequest
  | SnapshotResponse
  | HeartbeatRequest
  | HeartbeatResponse
  | ReadIndexRequest
  | ReadIndexResponse
  | TimeoutNow;

/** What the sender's membership records of the receiver; see `Directories`. */
export interface Expectation {
  readonly origin: DirectoryId;
  /** It is 0 if none is recorded. */
  readonly directory: DirectoryId;
  readonly heldIndex: LogIndex;
  readonly heldTerm: Term;
  /** That of the sender. A leader leaves it out for a peer whose log matches its own. */
  readonly history?: History;
}

/**
 * Asks "would you vote for me?" without changing anybody's term (Raft thesis, section 9.6). `term`
 * is the term in which the sender would campaign.
 */
export interface PreVoteRequest {
  readonly type: 'preVote';
  readonly term: Term;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  readonly expects?: Expectation;
}

export interface PreVoteResponse {
  readonly type: 'preVoteResponse';
  /** The requested term when granted, and the responder's own term when refused. */
  readonly term: Term;
  readonly granted: boolean;
  readonly directory?: DirectoryId;
}

export interface VoteRequest {
  readonly type: 'vote';
  readonly term: Term;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /**
   * Set when the leader asked for this campaign (`timeoutNow`): receivers skip leader stickiness.
   */
  readonly transfer: boolean;
  readonly expects?: Expectation;
}

export interface VoteResponse {
  readonly type: 'voteResponse';
  readonly term: Term;
  readonly granted: boolean;
  readonly directory?: DirectoryId;
}

export interface AppendRequest {
  readonly type: 'append';
  readonly term: Term;
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly commitIndex: LogIndex;
  /**
   * The leader has synced its log up to here, and forms a majority with the receiver. See
   * `RaftConfig.followerCommit`.
   */
  readonly syncedIndex?: LogIndex;
  readonly expects?: Expectation;
}

export interface AppendResponse {
  readonly type: 'appendResponse';
  readonly term: Term;
  readonly success: boolean;
  /**
   * On success: the highest index known to be durable and equal to the leader's. On refusal: the
   * refused `prevLogIndex`.
   */
  readonly index: LogIndex;
  /**
   * On refusal: the highest index at which the follower's log may still match (the fast back-up of
   * the Raft paper, section 5.3). On success it is 0, except in a receipt: a follower with a slow
   * disk has the entries up to here in memory, and acknowledges none (`index` is 0).
   */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
  readonly directory?: DirectoryId;
}

/** A chunk of a snapshot, with the data needed to check that it is undamaged and in order. */
export interface SnapshotChunk {
  readonly data: Uint8Array;
  /** CRC-32 of all data of the transfer up to and including this chunk. */
  readonly checksum: number;
  readonly last: boolean;
}

/** Sends a peer a snapshot instead of compacted entries, chunk by chunk (Raft paper, section 7). */
export interface SnapshotRequest {
  readonly type: 'snapshot';
  readonly term: Term;
  /**
   * Identifies a transfer within one leadership. Chunks of different transfers do not fit together.
   */
  readonly transfer: number;
  readonly snapshot: SnapshotMeta;
  /** Position of the chunk in the transfer, from 0. */
  readonly sequence: number;
  readonly chunk: SnapshotChunk;
}

/**
 * The end of a transfer is answered by an {@link AppendResponse}, because the peer then has
 * everything up to the snapshot's index.
 */
export interface SnapshotResponse {
  readonly type: 'snapshotResponse';
  readonly term: Term;
  readonly transfer: number;
  /** The next expected chunk; 0 means from the beginning. */
  readonly next: number;
  /**
   * The peer could not accept the chunk, because it was damaged or could not be stored. The earlier
   * chunks are lost, too.
   */
  readonly refused: boolean;
  readonly directory?: DirectoryId;
}

/**
 * Sent on the control stream. Prevents followers from campaigning, and confirms leadership for
 * reads. Does not check the log position.
 */
export interface HeartbeatRequest {
  readonly type: 'heartbeat';
  readonly term: Term;
  /** Never above the index up to which this peer is known to have the log. */
  readonly commitIndex: LogIndex;
  /**
   * Increases by one per round of heartbeats in a term. Only answers to a round started after a
   * read confirm it.
   */
  readonly round: number;
  readonly expects?: Expectation;
}

export interface HeartbeatResponse {
  readonly type: 'heartbeatResponse';
  readonly term: Term;
  /** The answered round. 0, which confirms nothing, for a heartbeat of an earlier term. */
  readonly round: number;
  /** The sender's `RaftConfig.priority`, or 0 while its disk is slow. Omitted when it is 1. */
  readonly priority?: number;
  /** Whether the sender has `RaftConfig.followerCommit`. Omitted while its disk is slow. */
  readonly followerCommit?: boolean;
  readonly directory?: DirectoryId;
  /** Only the greeting of a member without a leader has it. Its term and round are 0. */
  readonly expects?: Expectation;
}

/**
 * A follower requests a read index from the leader for all its waiting reads (Raft thesis, section
 * 6.4).
 */
export interface ReadIndexRequest {
  readonly type: 'readIndex';
  readonly term: Term;
  /**
   * Opaque to the leader, which returns it in the answer. Unique per follower and run, and never
   * reused for a retry.
   */
  readonly id: number;
  readonly directory?: DirectoryId;
}

export interface ReadIndexResponse {
  readonly type: 'readIndexResponse';
  readonly term: Term;
  readonly id: number;
  /** `null` when the receiver is not a leader that can serve reads. */
  readonly index: LogIndex | null;
  /** The leader's application clock, added by the leader's node; 0 when it has none. */
  readonly stamp: number;
}

/** Leadership transfer: campaign immediately, without a pre-vote (Raft thesis, section 3.10). */
export interface TimeoutNow {
  readonly type: 'timeoutNow';
  readonly term: Term;
}

/**
 * Votes, heartbeats and reads must never queue behind bulk data, so transports send them on a
 * separate stream.
 */
export function isControlMessage(message: RaftMessage): boolean {
  const { type } = message;
  return !(
    type === 'append' ||
    type === 'appendResponse' ||
    type === 'snapshot' ||
    type === 'snapshotResponse'
  );
}

/** Whether the message answers a leader or a candidate. */
export function isAnswer({ type }: RaftMessage): boolean {
  return (
    type === 'appendResponse' ||
    type === 'snapshotResponse' ||
    type === 'heartbeatResponse' ||
    type === 'voteResponse'
  );
}

/** A message by which its sender can be part of a quorum. It names the sender's directory. */
export type Support = Extract<RaftMessage, { type: `${Counted}Response` | 'readIndex' }>;
type Counted = 'preVote' | 'vote' | 'append' | 'snapshot' | 'heartbeat';

export function isSupport(message: RaftMessage): message is Support {
  return isAnswer(message) || message.type === 'preVoteResponse' || message.type === 'readIndex';
}

/** Whether only the leader of the message's term sends such messages. */
export function isFromLeader({ type }: RaftMessage): boolean {
  return type === 'append' || type === 'snapshot' || type === 'heartbeat' || type === 'timeoutNow';
}
