import type { AdminRoute } from '@kiwi/admin-api';
import { memberOn } from '@kiwi/cluster-config';
import { allShards, machinesOf, nextStep, plannedMoves } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import type { ShardPeers } from './shard-peers.ts';
import { json } from './shard-routes.ts';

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
  const addresses = machinesOf(map).flatMap(({ id, clientHost: host, clientPort }) => {
    const place = { id, host, port: adminPort || clientPort };
    return allShards(map.shards.length).map((shard) => memberOn(place, shard).address);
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
    summary: 'The processes of all shards and machines, for the HTTP discovery of Prometheus.',
    handle: () => json([{ targets: scrapeTargets(peers.map, adminPort) }]),
  };
}
