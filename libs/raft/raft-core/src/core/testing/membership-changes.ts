import type { RaftEffect } from '../events.ts';
import type { RaftMessage } from '../messages.ts';
import { TestCore } from './test-core.ts';
import type { TestState } from './test-core.ts';
import type { Entry, LogIndex, Membership, MembershipChange, NodeId, Term } from '../types.ts';
import { encodeMembership } from '../membership/membership-codec.ts';

/** A leader in term 1 whose no-op (index 1) is committed. */
export function leader(state: TestState = {}): TestCore {
  const test = TestCore.leader(state);
  test.persisted();
  for (const { id } of test.core.membership.members) {
    if (id !== test.core.status.id) test.acknowledge(id, test.core.lastIndex);
  }
  return test;
}

export function change(test: TestCore, wanted: MembershipChange): readonly RaftEffect[] {
  return test.step({ type: 'changeMembership', id: 7, change: wanted });
}

export function voters(test: TestCore): readonly NodeId[] {
  return test.core.membership.members.filter((m) => m.role === 'voter').map((m) => m.id);
}

/** The membership entry in an append. */
export function membershipEntry(index: LogIndex, term: Term, membership: Membership): Entry {
  return { index, term, kind: 'membership', data: encodeMembership(membership) };
}

export function voterSet(ids: string, outgoing = ''): Membership {
  const members = [...ids].map((id) => ({ id, address: id, role: 'voter' as const }));
  return { members, outgoing: [...outgoing] };
}

/** An append to a follower with a membership after entry 1 of term 1. */
export function sent(
  index: LogIndex,
  membership: Membership,
  commitIndex: LogIndex = 0,
): RaftMessage {
  const entries = [membershipEntry(index, 1, membership)];
  const prevLogIndex = index - 1;
  return { type: 'append', term: 1, prevLogIndex, prevLogTerm: 1, entries, commitIndex };
}

export const newMember = (id: NodeId) => ({ id, address: `${id}:1` });
