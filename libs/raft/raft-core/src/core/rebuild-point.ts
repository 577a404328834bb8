import type { HardState, LogIndex, NodeId, Term } from './types.ts';

/**
 * The term and the commit index of the leader after it has completed a `rebuild`. Its `status` is
 * such a point. It stands in for all that the rebuilt member has forgotten.
 */
export interface RebuildPoint {
  readonly term: Term;
  readonly commitIndex: LogIndex;
}

interface Vote {
  readonly votedFor: NodeId | null;
  /** It is null unless the log of a rebuilt member has yet to reach this point. */
  readonly rebuild: RebuildPoint | null;
}

/**
 * The point is stored in front of the vote. So every storage keeps it, and drops it atomically with
 * the entries that reach it. An earlier release reads a vote for a non-member, which is harmless.
 */
export function encodeVote(votedFor: NodeId | null, rebuild: RebuildPoint | null): string | null {
  if (rebuild === null) return votedFor;
  return `(rebuilding to ${rebuild.commitIndex}@${rebuild.term})${votedFor ?? ''}`;
}

export function decodeVote({ votedFor }: HardState): Vote {
  const match = /^\(rebuilding to (\d+)@(\d+)\)(.+)?$/s.exec(votedFor ?? '');
  if (match === null) return { votedFor, rebuild: null };
  const rebuild = { commitIndex: Number(match[1]), term: Number(match[2]) };
  return { votedFor: match[3] ?? null, rebuild };
}

/** The hard state that `prepareRebuild` writes, for an unused log that is open already. */
export function rebuiltHardState(point: RebuildPoint): HardState {
  // The term shuts out deposed leaders, which may still count this member as a voter.
  return { term: point.term, votedFor: encodeVote(null, point), commitIndex: 0 };
}
