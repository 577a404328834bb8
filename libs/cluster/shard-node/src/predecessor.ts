import { machineOf } from '@kiwi/sharding';
import type { ClusterMap, Machine, ShardMember } from '@kiwi/sharding';

/**
 * The member of a shard whose address a machine has taken over. A pod that has lost its volume
 * returns under its old name, but as a new machine.
 */
export function predecessorOf(
  map: ClusterMap,
  shard: number,
  { id, host, port }: Machine,
): ShardMember | undefined {
  const others = map.machines.filter(
    (one) => one.id !== id && one.host === host && one.port === port,
  );
  const isThere = (member: ShardMember) => others.some((one) => one.id === machineOf(member.id));
  return map.shards[shard]?.members.find(isThere);
}

/** Tells the operator how to get rid of a predecessor. */
export function predecessorAdvice({ id }: ShardMember): string {
  const machine = machineOf(id);
  return `has the address of machine ${machine}; run "kiwi remove ${machine}" and "kiwi rebalance"`;
}
