import { hasClusterPorts, machineOf, shardOfSlot, slotsOf } from '@kiwi/sharding';
import type { ClusterMap, ShardRecord } from '@kiwi/sharding';
import { reachableHost } from '../commands/cluster/dialed-address.ts';
import type { GroupView } from '../commands/cluster/group-view.ts';
import type { MemberView } from '../node-view.ts';
import type { Session } from '../session/session.ts';

/** Names the process of a shard on a machine. */
export const processId = (shard: number, machine: number): string => `${shard}/${machine}`;

/** A shard as cluster clients see it: its voters, the leader first. */
export function groupOf(session: Session, map: ClusterMap, index: number): GroupView {
  const { term, leader, members } = map.shards[index] as ShardRecord;
  const voters = members
    .filter(({ isVoter }) => isVoter)
    .sort((a, b) => Number(b.id === leader) - Number(a.id === leader));
  return {
    slots: slotsOf({ index, count: map.shards.length }),
    term,
    leader: leader === null ? null : processId(index, machineOf(leader)),
    members: voters.flatMap(({ id, health }) =>
      viewsOf(session, map, index, machineOf(id), health !== 'down'),
    ),
  };
}

/** The process of a shard on a machine; none if the machine is unknown. */
export function viewsOf(
  session: Session,
  map: ClusterMap,
  shard: number,
  machine: number,
  reachable: boolean,
): MemberView[] {
  // In mode `redirect`, the main ports serve cluster clients already.
  const isServed = session.entrance === 'main' && session.mode === 'redirect';
  const usesClusterPorts = !isServed && hasClusterPorts(map);
  return map.machines
    .filter(({ id }) => id === machine)
    .map(({ clientHost, clientPort, clusterPort }) => ({
      id: processId(shard, machine),
      host: reachableHost(session, clientHost),
      port: ((usesClusterPorts && clusterPort) || clientPort) + shard,
      role: 'voter',
      reachable,
      contactMs: null,
      ackedIndex: 0,
      unsentBytes: 0,
    }));
}

/** Raft knows the leader of this process's shard before the map does. Null without shards. */
export function leaderOfOwnShard(session: Session): MemberView | null {
  const { node, shards } = session.context;
  if (shards === null || node.leader === null) return null;
  return (
    viewsOf(session, shards.map, shards.index, machineOf(Number(node.leader)), true)[0] ?? null
  );
}

/** The error that sends a cluster client to the leader of a slot. */
export function movedTo(session: Session, map: ClusterMap, slot: number): string {
  const { leader, members } = groupOf(session, map, shardOfSlot(slot, map.shards.length));
  const target = members.find(({ id }) => id === leader);
  if (target === undefined) return 'CLUSTERDOWN No leader is known at present';
  return `MOVED ${slot} ${target.host}:${target.port}`;
}
