// Raft drops a member from its list when the removal begins, but may need its vote until the end.
// An operator who took the list at its word would stop the member too early, and lose the quorum.
import type { Member, Membership, RaftStatus } from '@kiwi/raft-core';
import { memberIdOf } from './node-id.ts';

type Status = Pick<RaftStatus, 'membership' | 'isMembershipPending'>;

/** Whether a change of the members has begun, and is not known to be complete. */
export function isChanging({ membership, isMembershipPending = false }: Status): boolean {
  return isMembershipPending || membership.outgoing.length > 0;
}

/** The members, with the voters that are still leaving. */
export function listMembers({ members, leaving = [] }: Membership): Member[] {
  return [...members, ...leaving.map((member) => ({ ...member, role: 'voter' as const }))];
}

/** The node id of a member, also while its removal may be incomplete. */
export function findNodeId(status: Status, memberId: string): string | undefined {
  const { members, removed = [] } = status.membership;
  const nodeIds = [...(isChanging(status) ? removed : []), ...members.map(({ id }) => id)];
  return nodeIds.findLast((nodeId) => memberIdOf(nodeId) === memberId);
}
