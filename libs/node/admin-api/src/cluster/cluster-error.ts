/**
 * Why a cluster request failed. Stable, for programs. For all reasons but `indeterminate`, nothing
 * has changed.
 */
export type ClusterErrorReason =
  /** The request needs a user name and a password. */
  | 'unauthenticated'
  /** The user may not do this, or nobody may from this machine. */
  | 'denied'
  | 'invalid_request'
  | 'unknown_member'
  | 'already_member'
  | 'last_voter'
  /** No Kiwi node answers at the address. */
  | 'unreachable'
  /** The node at the address belongs to another cluster or has another id. */
  | 'wrong_node'
  /** Consensus rejected the change. The message gives the reason. */
  | 'refused'
  /** Another change is in progress. Try again. */
  | 'change_in_progress'
  /** No leader is known, or it did not answer. Try again. */
  | 'no_leader'
  /** The change may or may not have happened. Check the members. */
  | 'indeterminate';

/** A cluster request failed. Test `reason`; the message is for people. */
export class ClusterError extends Error {
  readonly reason: ClusterErrorReason;

  constructor(reason: ClusterErrorReason, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = 'ClusterError';
    this.reason = reason;
  }
}

interface Codes {
  readonly http: number;
  /** Numbers of gRPC's status codes (https://grpc.io/docs/guides/status-codes). */
  readonly grpc: number;
}

/** The HTTP and gRPC status of each reason. */
export const codesOfReason: Readonly<Record<ClusterErrorReason, Codes>> = {
  unauthenticated: { http: 401, grpc: 16 },
  denied: { http: 403, grpc: 7 },
  invalid_request: { http: 400, grpc: 3 },
  unknown_member: { http: 404, grpc: 5 },
  already_member: { http: 409, grpc: 6 },
  last_voter: { http: 409, grpc: 9 },
  unreachable: { http: 422, grpc: 9 },
  wrong_node: { http: 409, grpc: 9 },
  refused: { http: 409, grpc: 9 },
  change_in_progress: { http: 503, grpc: 10 },
  no_leader: { http: 503, grpc: 14 },
  indeterminate: { http: 504, grpc: 2 },
};

/** Converts a reason received from another node. Null when it is unknown. */
export function clusterErrorReason(text: string): ClusterErrorReason | null {
  return text in codesOfReason ? (text as ClusterErrorReason) : null;
}

const reasons: Readonly<Record<string, ClusterErrorReason>> = {
  RAFT_NOT_LEADER: 'no_leader',
  // A change that had started stays in the log, and the next leader may commit it.
  RAFT_STOPPED: 'indeterminate',
  RAFT_FAILED: 'indeterminate',
  RAFT_OVERLOADED: 'change_in_progress',
  RAFT_REJECTED: 'refused',
  RAFT_INDETERMINATE: 'indeterminate',
};

/** Translates an error of consensus to a ClusterError. Returns other errors unchanged. */
export function clusterErrorOf(error: unknown): unknown {
  const { code, message } = error as { code?: unknown; message?: unknown };
  const reason = typeof code === 'string' ? reasons[code] : undefined;
  if (reason === undefined) return error;
  const text = String(message);
  // Consensus executes one change at a time, including its own promotion of learners that have
  // caught up. A new leader accepts none before its first commit.
  const busy = reason === 'refused' && /in progress|try again/.test(text);
  return new ClusterError(busy ? 'change_in_progress' : reason, text, { cause: error });
}
