import type { Membership } from '@kiwi/raft-core';
import { generationOf, machineOf, newestPerMachine } from '@kiwi/sharding';

/**
 * The removed members of a group, for its record in the map. A cluster that began without shards
 * may have had a node 1004. Machine 4 must not take that for its own removal, and delete its data.
 */
export function removedOf({ members, removed = [] }: Membership): number[] {
  const present = members.map(({ id }) => Number(id));
  const generation = generationOf(Math.min(...present));
  const isForeign = (id: number) =>
    generationOf(id) !== generation ||
    present.some((member) => machineOf(member) === machineOf(id) && member < id);
  return newestPerMachine(removed.map(Number).filter((id) => !isForeign(id)));
}
