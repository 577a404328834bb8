import { objectionToRelease } from '@kiwi/rpc';
import { ClusterError } from './cluster-error.ts';
import type { ConsensusNode, NodeIdentity, RemoteNodes } from './cluster-ports.ts';
import type { ClusterRequest, NewMember } from './cluster-request.ts';
import { checkNodeId, checkPeerAddress, isPeerAddress } from './request-checks.ts';

type Members = ConsensusNode['status']['membership']['members'];

/** Whether a change of the members has begun, and is not known to be complete. */
export function isChanging({ membership, isMembershipPending }: ConsensusNode['status']): boolean {
  return isMembershipPending === true || membership.outgoing.length > 0;
}

/** Returns the member with this id. @throws ClusterError when there is none */
export function findMember(members: Members, nodeId: number): Members[number] {
  checkNodeId(nodeId);
  const member = members.find(({ id }) => id === String(nodeId));
  if (member !== undefined) return member;
  const ids = members.map(({ id }) => id).join(', ');
  throw new ClusterError(
    'unknown_member',
    `node ${nodeId} is not a member; the members are ${ids}`,
  );
}

/** @throws ClusterError when the id or the address is already in use */
export function checkIsNew(members: Members, nodeId: number | null, address: string): void {
  const twin = members.find(
    (member) => member.address === address || (nodeId !== null && member.id === String(nodeId)),
  );
  if (twin === undefined) return;
  const text = `node ${twin.id} at ${twin.address} is a member already`;
  throw new ClusterError('already_member', text);
}

/**
 * @throws ClusterError when a new member could not connect to the existing ones, because a
 *   standalone node listens on all interfaces
 */
export function checkMembersReachable(members: Members): void {
  const hidden = members.find(({ address }) => !isPeerAddress(address));
  if (hidden === undefined) return;
  const text = `node ${hidden.id} is known as ${hidden.address}, where no other node reaches it; restart it with a server.binding that names its address`;
  throw new ClusterError('refused', text);
}

/** @throws ClusterError when no voter would remain */
export function checkVoterRemains(members: Members, leaving: readonly number[]): void {
  const remains = members.some(({ id, role }) => role === 'voter' && !leaving.includes(Number(id)));
  if (remains) return;
  const text = 'this would leave the cluster without a voter; add another one first';
  throw new ClusterError('last_voter', text);
}

/** @throws ClusterError unless the cluster can do without a member until it is rebuilt */
export function checkIsSpare(
  { membership: { members }, uncounted = [] }: ConsensusNode['status'],
  nodeId: number,
  isHealthy: (id: string) => boolean,
): void {
  const others = members.filter(({ id }) => id !== String(nodeId));
  const busy = others.find(({ id, promote }) => promote === true || uncounted.includes(id));
  if (busy !== undefined) throw new ClusterError('refused', `member ${busy.id} is catching up`);
  const isVoter = ({ role }: Members[number]) => role === 'voter';
  const healthy = others.filter((one) => isVoter(one) && isHealthy(one.id));
  if (2 * healthy.length > members.filter(isVoter).length) return;
  throw new ClusterError('refused', 'the other members are no healthy quorum');
}

/**
 * Returns the id with which the node at `address` joins. @throws ClusterError when it cannot join
 */
export function checkIdentity(
  identity: NodeIdentity,
  nodeId: number | null,
  address: string,
  cluster: Cluster,
): number {
  if (identity.members.length > 0 && !hasLostAddition(identity, cluster)) {
    const others = identity.members.map((one) => `${one.nodeId}:${one.address}`).join(', ');
    const text = `the node at ${address} belongs to a cluster already (${others}); only a new node with an empty data directory can join`;
    throw new ClusterError('wrong_node', text);
  }
  if (nodeId !== null && nodeId !== identity.nodeId) {
    const text = `the node at ${address} runs as node ${identity.nodeId}, not ${nodeId}`;
    throw new ClusterError('wrong_node', text);
  }
  return identity.nodeId;
}

/**
 * A node of an earlier release would count as a voter once it has the log, and stop when it applies
 * it. @throws ClusterError
 */
export function checkRelease(
  { logFeatures = [] }: NodeIdentity,
  enabledFeatures: readonly string[],
  address: string,
): void {
  const objection = objectionToRelease({ logFeatures });
  if (objection !== null)
    throw new ClusterError('wrong_node', `the node at ${address} ${objection}`);
  if (enabledFeatures.every((feature) => logFeatures.includes(feature))) return;
  const text = `the node at ${address} runs an earlier release of Kiwi, which cannot apply the log of this cluster; upgrade it first`;
  throw new ClusterError('wrong_node', text);
}

/** Validates everything in a change that depends only on the members. @throws ClusterError */
export function checkChange(
  members: Members,
  change: Extract<ClusterRequest, { type: 'changeMembership' }>,
): void {
  const { addVoters, addLearners, promote, demote, remove } = change;
  const added: NewMember[] = [...addVoters, ...addLearners];
  for (const { nodeId, address } of added) {
    checkIsNew(members, checkNodeId(nodeId), checkPeerAddress(address));
  }
  const named = [...added.map((one) => one.nodeId), ...promote, ...demote, ...remove];
  if (named.length === 0) throw new ClusterError('invalid_request', 'the change is empty');
  const twice = named.find((nodeId, i) => named.indexOf(nodeId) !== i);
  if (twice !== undefined) {
    throw new ClusterError('invalid_request', `node ${twice} is named twice in the change`);
  }
  for (const nodeId of [...promote, ...demote, ...remove]) findMember(members, nodeId);
  if (addVoters.length === 0 && promote.length === 0) {
    checkVoterRemains(members, [...demote, ...remove]);
  }
}

/**
 * Whether a node that is no member has the log of this cluster, because a leader began to add it
 * and was deposed. It can be added again, and Raft then replaces the entries that were lost.
 */
function hasLostAddition(identity: NodeIdentity, cluster: Cluster): boolean {
  const { nodeId, members, clusterId = '' } = identity;
  if (cluster.consensus.status.membership.removed?.includes(String(nodeId)) === true) return false;
  if (clusterId !== '' && clusterId !== cluster.clusterId) return false;
  // A node that takes itself for a voter may have founded a cluster of its own.
  const own = members.find((member) => member.nodeId === nodeId);
  if (own !== undefined && own.role !== 'learner') return false;
  return differenceOf(identity, cluster) === null;
}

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
function differenceOf(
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
