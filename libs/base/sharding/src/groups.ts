import { foundingCountOf } from './cluster-map.ts';
import type { ClusterMap, ShardRecord } from './cluster-map.ts';
import { memberIdOn } from './member-id.ts';

/** A group that shard 0 has founded. */
interface FoundedGroup {
  readonly generation: number;
  /** The machines of its first voters, in ascending order. */
  readonly founders: readonly number[];
}

/** Which groups there are, according to the log of shard 0. */
export interface Groups {
  /** How often groups were founded or retired. */
  readonly generation: number;
  /** How many of the groups with which the cluster was founded are left. */
  readonly original: number;
  /** The groups behind those. */
  readonly later: readonly FoundedGroup[];
}

/** Returns `map` itself unless the groups are newer. */
export function withGroups(map: ClusterMap, { generation, original, later }: Groups): ClusterMap {
  if (generation <= (map.generation ?? 0)) return map;
  const records = later.map((group, i) => {
    const known = map.shards[original + i];
    return known?.generation === group.generation
      ? known
      : { ...foundingRecord(group.founders, group.generation), ...group };
  });
  const shards = [...map.shards.slice(0, original), ...records];
  return { ...map, shards, foundingCount: foundingCountOf(map), generation };
}

/** A group before its first election. */
export function foundingRecord(machines: readonly number[], generation = 0): ShardRecord {
  const ids = machines.toSorted((a, b) => a - b).map((one) => memberIdOn(one, [], generation));
  const members = ids.map((id) => ({ id, isVoter: true, health: 'up' as const }));
  return { term: 0, version: 0, leader: null, members, removed: [] };
}

/**
 * The id that a machine's member of a shard has, or will have. A process without a group has an
 * empty member too. Its id is above those of all retired groups, and below those of later ones.
 */
export function dueMemberOf(map: ClusterMap, shard: number, machine: number): number {
  const record = map.shards[shard];
  if (record === undefined) return memberIdOn(machine, [], map.generation);
  return memberIdOn(machine, record.removed, record.generation);
}
