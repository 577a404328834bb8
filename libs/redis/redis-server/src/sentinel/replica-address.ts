import type { MemberView } from '../node-view.ts';

/**
 * A member with the port on which Sentinel clients read from it. A member without a replica port
 * may be from a time when nobody opened those ports in the firewall, so new members wait for it.
 */
export function asReplica(member: MemberView, members: readonly MemberView[]): MemberView {
  if (members.some(({ replicaPort }) => replicaPort === 0)) return member;
  return { ...member, port: member.replicaPort ?? member.port };
}
