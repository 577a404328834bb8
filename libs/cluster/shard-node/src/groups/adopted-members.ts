import { machineAt, parseMember } from '@kiwi/cluster-config';
import type { Membership } from '@kiwi/raft-core';
import { machineIdMax, machinesWithoutShards, withMachine, withShard } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import type { MemberComponents } from '../member-components.ts';
import type { ShardPeers } from '../shard-peers.ts';
import { removedOf } from './removed-members.ts';

/**
 * Tells the map about the members of shard 0 that still run without shards, and so neither gossip
 * nor publish their shard. Each member that has been such a node does that.
 */
export class AdoptedMembers {
  readonly #components: Pick<MemberComponents, 'raft' | 'transport'>;
  readonly #peers: ShardPeers;
  #seen = '';

  constructor(components: Pick<MemberComponents, 'raft' | 'transport'>, peers: ShardPeers) {
    this.#components = components;
    this.#peers = peers;
  }

  /** Call it ten times a second. It speaks only of changes, so two members never quarrel. */
  tick(): void {
    const { raft, transport } = this.#components;
    const { term, leader, membership, isMembershipPending } = raft.status;
    if (isMembershipPending === true || membership.outgoing.length > 0) return;
    const seen = JSON.stringify([term, leader, membership, transport.clusterId]);
    if (seen === this.#seen) return;
    this.#seen = seen;
    const peers = this.#peers;
    const clusterId = peers.map.clusterId || transport.clusterId;
    const map = peers.merge(withMembers({ ...peers.map, clusterId }, membership));
    if (!machinesWithoutShards(map).some(({ id }) => String(id) === leader)) return;
    const members = membership.members
      .map(({ id, role }) => ({ id: Number(id), isVoter: role === 'voter', health: 'up' as const }))
      .sort((a, b) => a.id - b.id);
    const known = peers.recordOf(0);
    const record = {
      ...known,
      term,
      leader: Number(leader),
      members,
      removed: removedOf(membership),
    };
    peers.merge(withShard(map, 0, { ...record, version: known.version + 1 }));
  }
}

/** A machine's own record replaces the guess as soon as it starts with shards. */
function withMembers(known: ClusterMap, { members, removed = [] }: Membership): ClusterMap {
  let map = known;
  for (const { id, address } of members) {
    const member = parseMember(`${id}:${address}`);
    if (typeof member === 'string' || member.id > machineIdMax) continue;
    if (map.machines.some((one) => one.id === member.id)) continue;
    map = withMachine(map, { ...machineAt(member), clusterPort: undefined, processes: 0 });
  }
  for (const machine of machinesWithoutShards(map)) {
    if (machine.isLeaving || !removed.includes(String(machine.id))) continue;
    map = withMachine(map, { ...machine, isLeaving: true, version: machine.version + 1 });
  }
  return map;
}
