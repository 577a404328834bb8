import type { NodeIdentity } from './cluster-ports.ts';
import { differenceOf } from './moved-member.ts';
import type { Cluster } from './moved-member.ts';

/**
 * Whether a node that is no member has the log of this cluster, because a leader began to add it
 * and was deposed. It can be added again, and Raft then replaces the entries that were lost.
 */
export function hasLostAddition(identity: NodeIdentity, cluster: Cluster): boolean {
  const { nodeId, members, clusterId = '' } = identity;
  if (cluster.consensus.status.membership.removed?.includes(String(nodeId)) === true) return false;
  if (clusterId !== '' && clusterId !== cluster.clusterId) return false;
  // A node that takes itself for a voter may have founded a cluster of its own.
  const own = members.find((member) => member.nodeId === nodeId);
  if (own !== undefined && own.role !== 'learner') return false;
  return differenceOf(identity, cluster) === null;
}
