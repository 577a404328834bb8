// Raft keeps all committed logs equal. Only old copies that form a quorum can begin a second one.
import type { CoreState } from '../core-state.ts';
import { expectationOf } from '../membership/directory-records.ts';
import { decodeMembership } from '../membership/membership-codec.ts';
import type { AppendRequest, Expectation, RaftMessage } from '../messages.ts';
import type { History, Leadership, LogIndex, NodeId, Term } from '../types.ts';

/** A member that has missed more elections than this cannot compare its log with a snapshot. */
export const leadershipsMax = 32;

interface Position {
  readonly index: LogIndex;
  readonly term: Term;
}

export function historyOf({ log, committedDirectories, role, leadership }: CoreState): History {
  const { commitIndex } = log;
  const leaderships = committedDirectories?.leaderships ?? [];
  const leadershipId = role === 'leader' ? (leadership?.id ?? 0) : 0;
  return { commitIndex, commitTerm: log.termAt(commitIndex) ?? 0, leaderships, leadershipId };
}

/** The field that tells a peer what this node knows of it, and what it has committed. */
export function knowledgeFor(state: CoreState, peer: NodeId): { expects?: Expectation } {
  const { expects } = expectationOf(state.membership, peer);
  return expects === undefined ? {} : { expects: { history: historyOf(state), ...expects } };
}

/** An index at which the sender's log differs from what this node has committed, or null. */
export function forkIndexOf(state: CoreState, message: RaftMessage): LogIndex | null {
  const history = historyIn(message);
  const forkIndex = history === undefined ? null : forkWith(state, history, message.term);
  // A leader of an earlier term cannot know which entries were committed since.
  if (forkIndex !== null || message.term < state.term) return forkIndex;
  if (message.type === 'append') return firstReplaced(state, message);
  if (message.type !== 'readIndexResponse' || message.index === null) return null;
  // A leader answers reads only with an entry of its own term.
  return differs(state, message.index, message.term) ? message.index : null;
}

function historyIn(message: RaftMessage): History | undefined {
  if (message.type !== 'snapshot')
    return 'expects' in message ? message.expects?.history : undefined;
  const { index, term, membership } = message.snapshot;
  const leaderships = decodeMembership(membership.data).directories?.leaderships ?? [];
  return { commitIndex: index, commitTerm: term, leaderships, leadershipId: 0 };
}

function firstReplaced(state: CoreState, append: AppendRequest): LogIndex | null {
  const { commitIndex } = state.log;
  if (append.prevLogIndex > commitIndex) return null;
  if (differs(state, append.prevLogIndex, append.prevLogTerm)) return append.prevLogIndex;
  for (const { index, term } of append.entries) {
    if (index > commitIndex) break;
    if (differs(state, index, term)) return index;
  }
  return null;
}

/** Whether the committed log has no entry of this term at this index. */
function differs({ log }: CoreState, index: LogIndex, term: Term): boolean {
  if (index > log.commitIndex) return false;
  const held = log.termAt(index);
  // Terms never fall along a log, so that holds for its compacted part too.
  return held === null ? term > (log.termAt(log.firstIndex - 1) ?? term) : held !== term;
}

function forkWith(state: CoreState, sent: History, theirTerm: Term): LogIndex | null {
  const ours = historyOf(state);
  // The comparison takes more than linear time, so a peer must not choose its length.
  const theirs = { ...sent, leaderships: sent.leaderships.slice(-leadershipsMax) };
  const differing = [
    ...rivalsOf(state, theirs, theirTerm),
    ...positionsOf(theirs).filter(({ index, term }) => differs(state, index, term)),
    ...ruledOut(ours, theirs),
    ...ruledOut(theirs, ours),
  ];
  return differing.length === 0 ? null : Math.min(...differing.map(({ index }) => index));
}

/** A term has one leader, so this holds also for entries that are not known to be committed. */
function rivalsOf({ membership }: CoreState, theirs: History, theirTerm: Term): Leadership[] {
  const present = { term: theirTerm, id: theirs.leadershipId };
  const others = present.id === 0 ? theirs.leaderships : [...theirs.leaderships, present];
  return (membership.directories?.leaderships ?? []).filter((own) =>
    others.some(({ term, id }) => term === own.term && id !== own.id),
  );
}

/** The positions of a history that cannot be in the other's log. */
function ruledOut(history: History, other: History): Position[] {
  const others = positionsOf(other);
  const isOutOfOrder = (one: Position) =>
    others.some(({ index, term }) => index >= one.index && term < one.term);
  return [
    ...positionsOf(history).filter(isOutOfOrder),
    ...history.leaderships.filter((one) => isMissing(one, other.leaderships)),
  ];
}

/** A list only loses its oldest items, so it has every one between its first and its last. */
function isMissing({ term, id }: Leadership, list: readonly Leadership[]): boolean {
  const isCovered = list.some((one) => one.term <= term) && list.some((one) => one.term >= term);
  return isCovered && !list.some((one) => one.term === term && one.id === id);
}

function positionsOf({ commitIndex, commitTerm, leaderships }: History): Position[] {
  return [...leaderships, { index: commitIndex, term: commitTerm }];
}
