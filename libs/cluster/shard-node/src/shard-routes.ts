import { ClusterError } from '@kiwi/admin-api';
import type { AdminResponse, AdminRoute } from '@kiwi/admin-api';
import { memberOn } from '@kiwi/cluster-config';
import { messageOf } from '@kiwi/kernel';
import {
  allShards,
  isGone,
  isStandby,
  machineOf,
  machinesOf,
  nextStep,
  plannedMoves,
  processCountOf,
  tableOf,
} from '@kiwi/sharding';
import type { ClusterMap, SlotRanges } from '@kiwi/sharding';
import { unfinishedAdoption } from './machine-admin.ts';
import { rebalancingShortfall } from './capacity/machine-fit.ts';
import { stepTimeoutMs, takeStep } from './take-step.ts';
import type { ShardPeers } from './shard-peers.ts';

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

function json(value: unknown): AdminResponse {
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(value) };
}

/** `slots` is the largest range, for programs that expect only one. It is null without any. */
function slotsJson(ranges: SlotRanges) {
  const [slots = null] = ranges.toSorted((a, b) => b.last - b.first - (a.last - a.first));
  return { slots, ranges };
}

function layoutOf(map: ClusterMap): unknown {
  const table = tableOf(map);
  return {
    replicas: map.replicas,
    machines: machinesOf(map).map((machine) => ({
      id: machine.id,
      address: memberOn(machine, 0).address,
      zone: machine.zone,
      is_leaving: machine.isLeaving,
      ...(isStandby(map, machine.id) && { is_standby: true }),
      processes: processCountOf(map, machine),
    })),
    removed_machines: map.machines.filter((one) => isGone(map, one)).map(({ id }) => id),
    shards: map.shards.map(({ term, leader, members }, index) => ({
      shard: index,
      ...slotsJson(table.slotsOf(index)),
      term,
      leader: leader === null ? null : machineOf(leader),
      members: members.map(({ id, isVoter, health }) => ({
        machine: machineOf(id),
        role: isVoter ? 'voter' : 'learner',
        health,
        ...(!isVoter && isStandby(map, machineOf(id)) && { is_standby: true }),
      })),
    })),
    moves: plannedMoves(map),
  };
}

async function takeNextStep(peers: ShardPeers): Promise<unknown> {
  const step = nextStep(peers.map);
  if (step === null) return { state: 'balanced' };
  const { shard, type, member, replaced } = step;
  if (type === 'add' || type === 'promote') {
    const shortfall = await rebalancingShortfall(peers, peers.map, machineOf(member));
    if (shortfall !== null) throw new ClusterError('refused', shortfall);
  }
  try {
    const unfinished = unfinishedAdoption(peers.map);
    if (unfinished !== null) throw new Error(unfinished);
    peers.merge(await peers.callLeader(shard, takeStep, step, stepTimeoutMs));
    const from = replaced === null ? null : machineOf(replaced);
    return { state: 'progressed', shard, step: type, machine: machineOf(member), from };
  } catch (error) {
    return { state: 'waiting', shard, reason: messageOf(error) };
  }
}

/** How many moves `kiwi rebalance` would make or finish. */
export function pendingMoves(map: ClusterMap): number {
  // A move that was interrupted before its last step has left a learner behind.
  return plannedMoves(map).length || (nextStep(map) === null ? 0 : 1);
}

/**
 * Where the processes of a cluster have their metrics, whether they run or not.
 * @param adminPort 0 without one. The map lacks it, so it must be the same on all machines.
 */
export function scrapeTargets(map: ClusterMap, adminPort: number): string[] {
  const addresses = machinesOf(map).flatMap((machine) => {
    const { id, clientHost: host, clientPort } = machine;
    const place = { id, host, port: adminPort || clientPort };
    // A member that still runs without shards has one process.
    return allShards(processCountOf(map, machine) || 1).map(
      (shard) => memberOn(place, shard).address,
    );
  });
  // A machine may have the address of the one that it replaces.
  return [...new Set(addresses)];
}

/** Lets Prometheus find all processes, also after the cluster has grown. */
export function targetsRoute(peers: ShardPeers, adminPort: number): AdminRoute {
  return {
    method: 'GET',
    path: '/metrics/targets',
    purpose: 'metrics',
    isForScrapers: true,
    summary: 'The processes of all shards and machines, for the HTTP discovery of Prometheus.',
    handle: () => json([{ targets: scrapeTargets(peers.map, adminPort) }]),
  };
}
