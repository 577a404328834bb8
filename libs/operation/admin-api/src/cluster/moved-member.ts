import { ClusterError } from './cluster-error.ts';
import type { ConsensusNode, NodeIdentity, RemoteNodes } from './cluster-ports.ts';

type Member = ConsensusNode['status']['membership']['members'][number];

export interface Cluster {
  readonly consensus: ConsensusNode;
  readonly remote: RemoteNodes;
  /** Empty while it has none. */
  readonly clusterId: string;
  /** The members with which the cluster began, at their addresses of that time. */
  readonly firstMembers: readonly Pick<Member, 'id' | 'address'>[];
}

/**
 * Checks that a member has moved from its known address to another one: the node at the new address
 * is this member and has its data, and the old address does not answer. Otherwise a copy of its
 * data, or a member of another cluster, could take its place.
 *
 * @throws ClusterError
 */
export async function checkHasMoved(
  member: Member,
  address: string,
  identity: NodeIdentity,
  cluster: Cluster,
): Promise<void> {
  const known = `node ${member.id} at ${member.address} is a member already`;
  if (identity.nodeId !== Number(member.id)) {
    const text = `${known}; the node at ${address} runs as node ${identity.nodeId}`;
    throw new ClusterError('already_member', text);
  }
  if (identity.members.length === 0) {
    const text = `${known}; the node at ${address} does not have its data, so it needs a new id`;
    throw new ClusterError('already_member', text);
  }
  const difference = differenceOf(identity, cluster);
  if (difference !== null) {
    const text = `${known}; the node at ${address} is another one: ${difference}`;
    throw new ClusterError('wrong_node', text);
  }
  const atOldAddress = await cluster.remote.identify(member.address).catch(() => null);
  if (atOldAddress?.nodeId !== identity.nodeId) return;
  throw new ClusterError('already_member', `${known} and still answers there; stop it first`);
}

/**
 * Says why the node cannot have the log of this cluster, compared with what is known of the member.
 * Null when there is no contradiction.
 */
export function differenceOf(
  identity: NodeIdentity,
  { consensus, clusterId, firstMembers }: Cluster,
): string | null {
  const { nodeId, members, committed } = identity;
  if (!committed) return 'its release does not tell what its log holds';
  const { peers = [], membership } = consensus.status;
  const term = consensus.termAt?.(committed.index) ?? null;
  if (term !== null && term !== committed.term) {
    return `entry ${committed.index} of its log is of term ${committed.term}, here of term ${term}`;
  }
  const others = members.filter((one) => one.nodeId !== nodeId);
  // A member that left before the cluster had its id knows only the first addresses.
  const known = [...membership.members, ...firstMembers];
  const isShared = others.some(({ nodeId: id, address }) =>
    known.some((one) => one.id === String(id) && one.address === address),
  );
  // A member that was away while all others moved knows only their old addresses.
  const hasSameId = clusterId !== '' && identity.clusterId === clusterId;
  if (others.length > 0 && !isShared && !hasSameId) return 'it knows none of the other members';
  const stored = members.find((one) => one.nodeId === nodeId)?.matchIndex ?? 0;
  const acknowledged = peers.find(({ id }) => id === String(nodeId))?.matchIndex ?? 0;
  if (stored >= acknowledged) return null;
  return `its log ends at entry ${stored}, and it had acknowledged entry ${acknowledged}`;
}
