import { ClusterError } from '@kiwi/admin-api';
import type { GrpcRemoteNodes } from '@kiwi/admin-api';
import type { RebuildPoint } from '@kiwi/raft-core';

/**
 * Has the leader that a peer knows rebuild a member. The request is not forwarded, because only the
 * node that has executed it surely knows that it is committed. It may be repeated.
 *
 * @throws ClusterError
 */
export async function requestRebuild(
  remote: Pick<GrpcRemoteNodes, 'identify' | 'execute'>,
  peer: string,
  nodeId: number,
): Promise<RebuildPoint> {
  const known = (await remote.identify(peer)).members.find(({ isLeader }) => isLeader);
  if (known === undefined || known.nodeId === nodeId) {
    throw new ClusterError('no_leader', 'no leader is known now');
  }
  await remote.execute(known.address, { type: 'rebuildMember', nodeId });
  const { members, committed } = await remote.identify(known.address);
  // After a restart, it may know less than it had committed.
  if (!committed || !members.some(({ isLeader, isSelf }) => isLeader && isSelf)) {
    throw new ClusterError('no_leader', `node ${known.nodeId} no longer leads`);
  }
  return { term: committed.term, commitIndex: committed.index };
}
