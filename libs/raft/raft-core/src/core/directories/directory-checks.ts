import type { CoreState } from '../core-state.ts';
import { decodeMembership } from '../membership/membership-codec.ts';
import type { Expectation, RaftMessage } from '../messages.ts';
import type { LogIndex } from '../types.ts';

/** What a request of a leader or candidate reveals about the directory of its receiver. */
export type Finding =
  /** The two have separate histories, so neither may change the other's log. */
  | { readonly type: 'otherCluster' }
  /** This directory has acknowledged an entry that it lacks now. */
  | { readonly type: 'oldCopy'; readonly heldIndex: LogIndex }
  /** This directory is empty, and the cluster has a log that reaches this far. */
  | { readonly type: 'latecomer'; readonly index: LogIndex };

export function findingOf(state: CoreState, message: RaftMessage): Finding | null {
  const origin = originOf(message);
  if (origin !== undefined && origin !== (state.committedOrigin ?? origin))
    return { type: 'otherCluster' };
  const expects = 'expects' in message ? message.expects : undefined;
  if (expects !== undefined && isOldCopy(state, expects))
    return { type: 'oldCopy', heldIndex: expects.heldIndex };
  if (state.log.lastIndex > 0) return null;
  if (message.type === 'append' && message.commitIndex > 0)
    return { type: 'latecomer', index: message.commitIndex };
  // A candidate's entries may never commit, so any entry will do.
  const isCandidate = message.type === 'preVote' || message.type === 'vote';
  return isCandidate && message.lastLogIndex > 0 ? { type: 'latecomer', index: 1 } : null;
}

function originOf(message: RaftMessage): number | undefined {
  if (message.type !== 'snapshot')
    return 'expects' in message ? message.expects?.origin : undefined;
  return decodeMembership(message.snapshot.membership.data).directories?.origin;
}

function isOldCopy({ config, log }: CoreState, expects: Expectation): boolean {
  const { directory, heldIndex, heldTerm } = expects;
  if (directory !== config.ownDirectory?.id || heldIndex <= log.commitIndex) return false;
  return heldIndex > log.lastIndex || (heldTerm > 0 && log.termAt(heldIndex) !== heldTerm);
}
