import { machinesWithoutShards } from './cluster-map.ts';
import type { ClusterMap } from './cluster-map.ts';
import { machineOf } from './member-id.ts';
import { Placement } from './placement.ts';
import { addition, isMoving, switchStep } from './rebalancing.ts';
import type { RebalancingStep } from './rebalancing.ts';
import { allShards } from './slots.ts';

/** The step by which a machine takes a copy that a shard lacks. */
export interface MissingCopy {
  readonly step: RebalancingStep;
  /** How many machines should rather take it. They may be down, which the map does not show. */
  readonly rank: number;
}

/**
 * What a machine can do for a shard with too few voters or standbys, or null. It never replaces a
 * member, so it needs no operator.
 */
export function missingCopy(map: ClusterMap, shard: number, machine: number): MissingCopy | null {
  const basis = map.shards[shard]?.members;
  const isAdopting = machinesWithoutShards(map).some(({ isLeaving }) => !isLeaving);
  if (basis === undefined || isAdopting || switchStep(map, shard) !== null) return null;
  const own = basis.find(({ id }) => machineOf(id) === machine);
  if (own !== undefined) {
    if (!isMoving(map, own) || !new Placement(map).takersOf(shard).includes(machine)) return null;
    return { step: { shard, type: 'promote', member: own.id, replaced: null, basis }, rank: 0 };
  }
  const sites = [withLearners(map), new Placement(map, 'standby')];
  const rank = Math.max(...sites.map((site) => takersInTurn(site, shard).indexOf(machine)));
  return rank < 0 ? null : { step: addition(map, { shard, from: null, to: machine }), rank };
}

/** Counts the copies that are under way as voters, except on machines that are down. */
function withLearners(map: ClusterMap): Placement {
  const placement = new Placement(map);
  for (const [shard, { members }] of map.shards.entries()) {
    for (const member of members.filter((one) => isMoving(map, one) && one.health !== 'down')) {
      const to = machineOf(member.id);
      if (placement.takersOf(shard).includes(to)) placement.apply({ shard, from: null, to });
    }
  }
  return placement;
}

/** All shards choose at the same time, so each leaves the best machines to those before it. */
function takersInTurn(placement: Placement, shard: number): number[] {
  for (const earlier of allShards(shard)) {
    for (let to; (to = placement.takersOf(earlier)[0]) !== undefined;)
      placement.apply({ shard: earlier, from: null, to });
  }
  return placement.takersOf(shard);
}
