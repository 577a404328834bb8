import { ClusterError } from './cluster-error.ts';
import type { ClusterErrorReason } from './cluster-error.ts';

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
