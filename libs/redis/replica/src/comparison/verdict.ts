import type { NodeId } from '@kiwi/raft-core';
import type { DigestStep } from '@kiwi/state-machine';

/** The first area of a step in which a member left the others. */
export interface Dissent {
  readonly area: number;
  /** False if no majority agreed, so that nobody knows who is right. */
  readonly isOutvoted: boolean;
}

/**
 * Compares the digests of one step, area by area. A member that differs takes no part in the later
 * areas, because its step ends elsewhere.
 */
export function dissentsOf(steps: ReadonlyMap<NodeId, DigestStep>): Map<NodeId, Dissent> {
  const dissents = new Map<NodeId, Dissent>();
  let members = [...steps].map(([id, { digests }]) => ({ id, digests: new Map(digests) }));
  const areas = new Set(members.flatMap(({ digests }) => [...digests.keys()]));
  for (const area of [...areas].sort((a, b) => a - b)) {
    const votes = members.map(({ digests }) => digests.get(area));
    const majority = members.filter(
      (_, i) => 2 * votes.filter((vote) => vote === votes[i]).length > votes.length,
    );
    for (const member of members) {
      if (majority.includes(member)) continue;
      dissents.set(member.id, { area, isOutvoted: majority.length > 0 });
    }
    members = majority;
  }
  return dissents;
}
