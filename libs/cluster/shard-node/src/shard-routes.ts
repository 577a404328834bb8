import type { AdminResponse, AdminRoute } from '@kiwi/admin-api';
import { memberOn } from '@kiwi/cluster-config';
import { messageOf } from '@kiwi/kernel';
import { machineOf, machinesOf, nextStep, plannedMoves, slotsOf } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import type { ShardPeers } from './shard-peers.ts';

const stepTimeoutMs = 15_000;

/** The HTTP routes that only a cluster with shards has. */
export function shardRoutes(peers: ShardPeers): readonly AdminRoute[] {
  return [
    {
      method: 'GET',
      path: '/cluster/shards',
      purpose: 'read',
      summary: 'The machines, the members of each shard, and the moves that would balance them.',
      handle: () => json(layoutOf(peers.map)),
    },
    {
      method: 'POST',
      path: '/cluster/rebalance',
      purpose: 'change',
      summary: 'Takes the next step of rebalancing. Repeat it until its state is "balanced".',
      handle: async () => json(await takeNextStep(peers)),
    },
  ];
}

export function json(value: unknown): AdminResponse {
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(value) };
}

function layoutOf(map: ClusterMap): unknown {
  return {
    replicas: map.replicas,
    machines: machinesOf(map).map((machine) => ({
      id: machine.id,
      address: memberOn(machine, 0).address,
      zone: machine.zone,
      is_leaving: machine.isLeaving,
    })),
    shards: map.shards.map(({ term, leader, members }, index) => ({
      shard: index,
      slots: slotsOf({ index, count: map.shards.length }),
      term,
      leader: leader === null ? null : machineOf(leader),
      members: members.map(({ id, isVoter, health }) => ({
        machine: machineOf(id),
        role: isVoter ? 'voter' : 'learner',
        health,
      })),
    })),
    moves: plannedMoves(map),
  };
}

async function takeNextStep(peers: ShardPeers): Promise<unknown> {
  const step = nextStep(peers.map);
  if (step === null) return { state: 'balanced' };
  const { shard, type, member, replaced } = step;
  const { leader } = peers.recordOf(shard);
  try {
    if (leader === null) throw new Error('it has no leader');
    const address = peers.addressOf(machineOf(leader), shard);
    peers.merge(await peers.call(address, 'takeStep', step, stepTimeoutMs));
    const from = replaced === null ? null : machineOf(replaced);
    return { state: 'progressed', shard, step: type, machine: machineOf(member), from };
  } catch (error) {
    return { state: 'waiting', shard, reason: messageOf(error) };
  }
}
