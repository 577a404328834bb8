/** Every code a {@link RaftError} can carry. */
export type RaftErrorCode =
  /** This node is not the leader and cannot reach one. */
  | 'RAFT_NOT_LEADER'
  /** A bounded queue is full; try again later. */
  | 'RAFT_OVERLOADED'
  /** The node was stopped, or has not been started. */
  | 'RAFT_STOPPED'
  /** The node failed, because a disk write failed or its state machine threw. See `cause`. */
  | 'RAFT_FAILED'
  /** The request was rejected for the reason given in the message. */
  | 'RAFT_REJECTED'
  /**
   * The request was started, and its outcome is unknown: it may have taken effect, or may do so
   * later.
   */
  | 'RAFT_INDETERMINATE'
  /** The requested entries are no longer in the log. */
  | 'RAFT_COMPACTED'
  /** The storage is an old copy: it lacks an entry that it has acknowledged. */
  | 'RAFT_OLD_COPY'
  /** The configuration is invalid. */
  | 'RAFT_INVALID_CONFIG';

/** An operating error of a Raft node. Test `code`, never the message. */
export class RaftError extends Error {
  readonly code: RaftErrorCode;
  /** With `RAFT_NOT_LEADER`, the node to ask instead, if it is known. Otherwise null. */
  readonly leader: string | null;
  /** Whether nothing has happened, and the same request may succeed in a moment at the leader. */
  readonly isRetryable: boolean;

  constructor(
    code: RaftErrorCode,
    message: string,
    options?: { cause?: unknown; leader?: string | null; isRetryable?: boolean },
  ) {
    super(message, options);
    this.name = 'RaftError';
    this.code = code;
    this.leader = options?.leader ?? null;
    this.isRetryable =
      options?.isRetryable ?? (code === 'RAFT_NOT_LEADER' || code === 'RAFT_OVERLOADED');
  }
}

/**
 * An invariant of the algorithm was violated. The node must stop, because continuing could lose
 * data.
 */
export class InvariantViolation extends Error {
  readonly code = 'RAFT_INVARIANT';

  constructor(message: string) {
    super(message);
    this.name = 'InvariantViolation';
  }
}

/** Throws {@link InvariantViolation} unless `condition` holds. Stays on in production. */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantViolation(message);
}

/** As in `@kiwi/kernel`, on which this library does not depend. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
