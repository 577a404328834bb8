import type { Condition } from '@kiwi/admin-api';
import { isGone, standbysOf, votersOf } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { predecessorAdvice, predecessorOf } from './shard-leader.ts';
import type { ShardPeers } from './shard-peers.ts';

interface Node {
  readonly index: number;
  readonly count: number;
  readonly machine: number;
  readonly processCount: number;
  readonly map: ClusterMap;
  readonly peers: Pick<ShardPeers, 'recordOf'>;
  readonly users: { readonly areKnown: boolean };
  readonly isServing: boolean;
  readonly isLeaving: boolean;
}

const notReady = (reason: string): Condition => ({ ok: false, reason });

/**
 * Says whether the port of a process can serve. It returns null when that depends on its member.
 *
 * @param refusal why the others refuse this process; see `PinnedAgreement`
 * @param obstacle why it cannot take its copy of the shard; see `CopyTaker`
 */
export function portReadiness(
  node: Node,
  refusal: string | null,
  obstacle: string | null,
): Condition | null {
  const { map, index, count, users } = node;
  const own = map.machines.find(({ id }) => id === node.machine);
  const leaderless = map.shards.slice(0, count).findIndex(({ leader }) => leader === null);
  if (refusal !== null && !users.areKnown) return notReady(refusal);
  if (own === undefined) return notReady('this machine has not been added to a cluster');
  if (isGone(map, own)) return notReady('this machine was removed from its cluster');
  const groups = map.shards.length;
  if (node.processCount < groups)
    return notReady(`its cluster has ${groups} shards, so cluster.shards is too low`);
  // The shard lacks that voter, so an orchestrator must not stop another machine.
  const lost = predecessorOf(map, index, own);
  if (lost !== undefined) return notReady(`this machine ${predecessorAdvice(lost)}`);
  if (leaderless >= 0) return notReady(`shard ${leaderless} has no leader yet`);
  if (!users.areKnown) return notReady('shard 0, which keeps the users, has not answered yet');
  if (obstacle !== null && index < count) return notReady(obstacle);
  // A member that has not caught up can forward, but its shard cannot spare another one yet.
  return node.isServing || isNeeded(node) ? null : { ok: true, reason: null };
}

/** Whether the shard counts on the copy of this machine. In a move, it has a standby to spare. */
function isNeeded({ map, machine, index, count, peers, isLeaving }: Node): boolean {
  const record = peers.recordOf(index);
  if (votersOf(record).includes(machine)) return true;
  const standbys = standbysOf(map, record);
  const isInUse = index < count && !isLeaving;
  return isInUse && standbys.includes(machine) && standbys.length <= map.replicas;
}
