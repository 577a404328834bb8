import type { Randomness } from '@kiwi/kernel';

/**
 * Raft knows a member by its id and a random mark. So an emptied directory has no vote, also in a
 * cluster that records no directories. In one that does, it takes over its predecessor's mark.
 */
export function newNodeId(memberId: string, random: Randomness): string {
  return `${memberId}#${random.bytes(6).toString('hex')}`;
}

export function memberIdOf(nodeId: string): string {
  return nodeId.replace(/#.*/, '');
}
