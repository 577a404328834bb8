import { machineOf, machinesOf, nextStep } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';

/** Whether the leader of some shard has a member on the machine. Null while one has no leader. */
export function isMember({ cluster }: Stage, { id }: Machine): boolean | null {
  let isFound = false;
  for (let shard = 0; shard < cluster.groups; shard++) {
    const members = cluster.leaderOf(shard)?.server?.components.raft.membership.members;
    if (members === undefined) return null;
    isFound ||= members.some((member) => machineOf(Number(member.id)) === id);
  }
  return isFound;
}

/** Names a shard that has too few members at the machine's site, and none on the machine. */
export function copyMissingOn({ cluster }: Stage, { id, name }: Machine): string | null {
  for (let shard = 0; cluster.hasShards && shard < cluster.groups; shard++) {
    const { raft, shard: node } = cluster.leaderOf(shard)?.server?.components ?? {};
    if (!raft || !node) return `shard ${shard} has no leader`;
    const isAtStandby = node.peers.isAtStandby(id);
    const holders = raft.membership.members
      .filter((one) =>
        isAtStandby ? node.peers.isAtStandby(Number(one.id)) : one.role === 'voter',
      )
      .map((one) => machineOf(Number(one.id)));
    if (holders.length < node.map.replicas && !holders.includes(id))
      return `${name} has not taken a copy of shard ${shard}`;
  }
  return null;
}

/**
 * Says why the cluster does not consist of exactly these machines yet. With null, all members are
 * voters or standbys at their present addresses, and every process knows that.
 */
export function unsettled(stage: Stage, machines: readonly Machine[]): string | null {
  for (let shard = 0; shard < stage.cluster.groups; shard++) {
    const obstacle = unsettledShard(stage, machines, shard);
    if (obstacle !== null) return obstacle;
  }
  return null;
}

function unsettledShard(stage: Stage, machines: readonly Machine[], shard: number): string | null {
  const { raft: leader, coordinator } = stage.cluster.leaderOf(shard)?.server?.components ?? {};
  if (leader === undefined) return `shard ${shard} has no leader`;
  const { members, outgoing } = leader.membership;
  if (outgoing.length > 0) return `the members of shard ${shard} are changing`;
  for (const { id, role, address } of members) {
    const machine = machines.find((one) => one.id === machineOf(Number(id)));
    const member = `member ${id} of shard ${shard}`;
    if (machine === undefined) return `${member} has not left`;
    if (role !== 'voter' && !coordinator?.standbys.has(id)) return `${member} is a ${role}`;
    if (address !== machine.addresses[shard]) return `${member} has the address ${address}`;
    if (leader.status.peers.some((peer) => peer.id === id && peer.matchIndex === 0))
      return `${member} has stored nothing`;
  }
  for (const { id, name, processes } of machines) {
    const parts = processes.find((process) => process.shard === shard)?.server?.components;
    if (parts === undefined) return `${name} does not run shard ${shard}`;
    const isIn = members.some((member) => machineOf(Number(member.id)) === id);
    if (isIn && JSON.stringify(parts.raft.membership.members) !== JSON.stringify(members))
      return `${name} knows other members of shard ${shard} than the leader`;
    if (parts.shard === null && !isIn) return `${name} is no member`;
    const flaw = parts.shard && flawOf(parts.shard.map, machines);
    if (flaw !== null) return `in the map of ${name}.${shard}, ${flaw}`;
  }
  return null;
}

function flawOf(map: ClusterMap, machines: readonly Machine[]): string | null {
  const listOf = (all: readonly { id: number; host: string }[]) =>
    all.map(({ id, host }) => `${id} at ${host}`).join(', ');
  const known = listOf(machinesOf(map));
  if (known !== listOf(machines)) return `the machines are ${known || 'unknown'}`;
  return nextStep(map) === null ? null : 'the shards are not balanced';
}
