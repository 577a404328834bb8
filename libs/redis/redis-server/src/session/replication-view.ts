// Whom a node names as its master and as its replicas. Clients connect to these addresses and ask
// again, so each address must report the role for which it was named.
import { machineOf } from '@kiwi/sharding';
import { listedMembers } from '../node-view.ts';
import type { MemberView } from '../node-view.ts';
import { hasReplicaPorts } from '../sentinel/sentinel-master.ts';
import type { Client } from './client.ts';
import { reachableBy, viewsOf } from './cluster-view.ts';

/**
 * Whether this node is a replica of the leader to this client. On the replica port even the leader
 * is one, so that its readers need not move after a failover. To cluster clients, a process that
 * only forwards is a master without slots.
 */
export function actsAsReplica({
  context,
  portKind,
  mode,
}: Client<'coordinator' | 'node'>): boolean {
  if (portKind === 'replica') return true;
  const { node, coordinator } = context;
  return mode === 'redirect' && node.clustered && node.isMember && !coordinator.isLeader;
}

/** The master of a node that acts as a replica. It is undefined while there is no leader. */
export function masterOf(client: Client<'node' | 'settings' | 'shards'>): MemberView | undefined {
  const { node, shards } = client.context;
  if (shards === null || node.isMember) {
    const leader = node.members.find(({ id }) => id === node.leader);
    return leader && atPortOf(client, leader);
  }
  // A process that only forwards knows leaders from the map, and a spare one has no shard.
  const shard = shards.index < shards.count ? shards.index : 0;
  const leader = shards.map.shards[shard]?.leader ?? null;
  if (leader === null) return undefined;
  return viewsOf(client, shards.map, shard, machineOf(leader), true, false)[0];
}

/**
 * The members that the leader names as its replicas. In mode `proxy`, every main port is a master,
 * so a member is a replica only on its replica port.
 */
export function followersOf(
  client: Client<'coordinator' | 'node' | 'settings' | 'shards'>,
): readonly MemberView[] {
  const { node, coordinator } = client.context;
  // The client of a proxy is connected to another process, which is not the master of these.
  if (!coordinator.isLeader || client.portKind === 'replica' || client.isProxy) return [];
  const members = listedMembers(node);
  const followers = members.filter(({ id, reachable }) => id !== node.nodeId && reachable);
  if (client.mode === 'redirect') return followers.map((member) => atPortOf(client, member));
  if (!hasReplicaPorts(members)) return [];
  return followers.flatMap((one) => (one.replicaPort ? [{ ...one, port: one.replicaPort }] : []));
}

/** A member at its main port, or at its cluster port for the client of a cluster port. */
function atPortOf(client: Client<'node' | 'settings' | 'shards'>, member: MemberView): MemberView {
  const { shards } = client.context;
  if (shards === null || client.portKind !== 'cluster') return reachableBy(client, member);
  const machine = machineOf(Number(member.id));
  const [{ host, port } = member] = viewsOf(client, shards.map, shards.index, machine, true);
  return { ...member, host, port };
}
