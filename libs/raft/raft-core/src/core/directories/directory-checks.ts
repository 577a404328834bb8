import type { CoreState } from '../core-state.ts';
import { decodeMembership } from '../membership/membership-codec.ts';
import type { Expectation, RaftMessage } from '../messages.ts';
import type { LogIndex } from '../types.ts';
import { forkIndexOf } from '../histories/history.ts';

/** What a message reveals about the directory of its receiver. */
export type Finding =
  /** The two have separate histories, so neither may change the other's log. */
  | { readonly type: 'otherCluster' }
  /** The same for two histories that were one up to an entry before this index. */
  | { readonly type: 'fork'; readonly index: LogIndex }
  /** This directory has acknowledged an entry that it lacks now. */
  | { readonly type: 'oldCopy'; readonly heldIndex: LogIndex }
  /** This directory is empty, and the cluster has a log that reaches this far. */
  | { readonly type: 'lateJoiner'; readonly index: LogIndex };

export function findingOf(state: CoreState, message: RaftMessage): Finding | null {
  const knowsDirectories = state.config.ownDirectory !== undefined;
  const origin = knowsDirectories ? originOf(message) : undefined;
  if (origin !== undefined && origin !== (state.committedDirectories?.origin ?? origin))
    return { type: 'otherCluster' };
  // An old copy may have the only copy of what was committed since, so it must not be given up.
  const index = forkIndexOf(state, message);
  if (index !== null) return { type: 'fork', index };
  if (!knowsDirectories) return null;
  const expects = 'expects' in message ? message.expects : undefined;
  if (expects !== undefined && isOldCopy(state, expects))
    return { type: 'oldCopy', heldIndex: expects.heldIndex };
  if (state.log.lastIndex > 0) return null;
  if (message.type === 'append' && message.commitIndex > 0)
    return { type: 'lateJoiner', index: message.commitIndex };
  if ((expects?.history?.commitIndex ?? 0) > 0) return { type: 'lateJoiner', index: 1 };
  // A candidate's entries may never commit, so any entry will do.
  const isCandidate = message.type === 'preVote' || message.type === 'vote';
  return isCandidate && message.lastLogIndex > 0 ? { type: 'lateJoiner', index: 1 } : null;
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
