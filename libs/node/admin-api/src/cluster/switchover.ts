import { ClusterError } from './cluster-error.ts';
import type { ConsensusNode } from './cluster-ports.ts';
import { findMember, isChanging } from './membership-checks.ts';

/** Writes pause until the new voters have what they lack. */
const lagMsMax = 1_000;

interface Observations {
  readonly isHealthy?: (id: string) => boolean;
  readonly lagMsOf?: (id: string) => number | null;
}

/**
 * The change of roles that leaves exactly these voters. Its joint phase needs a quorum of the old
 * and of the new ones, so every new voter must be ready just before.
 *
 * @param status that of the leader
 * @throws ClusterError `change_in_progress` if it may become possible soon
 */
export function planSwitchover(
  status: ConsensusNode['status'],
  voters: readonly number[],
  { isHealthy, lagMsOf }: Observations,
): { readonly promote: string[]; readonly demote: string[] } {
  const { id: own, membership, peers = [], uncounted = [] } = status;
  const wanted = voters.map((nodeId) => findMember(membership.members, nodeId));
  const waiting = (text: string) => new ClusterError('change_in_progress', text);
  if (isChanging(status)) throw waiting('another change of the members is in progress');
  const promote = wanted.filter(({ role }) => role === 'learner');
  // A member that is being rebuilt or added would become a voter at the old site later.
  const demote = membership.members.filter(
    (one) => !wanted.includes(one) && (one.role === 'voter' || one.promote === true),
  );
  for (const member of promote.length + demote.length > 0 ? wanted : []) {
    const { id } = member;
    if (id === own) continue;
    if (isHealthy?.(id) === false) throw waiting(`member ${id} does not answer`);
    const isEmpty = (peers.find((peer) => peer.id === id)?.matchIndex ?? 0) === 0;
    if (isEmpty || member.promote === true || uncounted.includes(id))
      throw waiting(`member ${id} is catching up`);
    const lagMs = lagMsOf?.(id) ?? 0;
    if (lagMs > lagMsMax) throw waiting(`member ${id} is ${Math.round(lagMs / 1000)} s behind`);
  }
  return { promote: promote.map(({ id }) => id), demote: demote.map(({ id }) => id) };
}
