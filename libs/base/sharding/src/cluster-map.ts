import { machineOf } from './member-id.ts';
import type { Ownership } from './ownership.ts';
import type { ReshardSummary } from './resharding-json.ts';

/** A machine. Its process for shard `i` listens on each port plus `i`. */
export interface Machine {
  readonly id: number;
  /** Where the other machines connect. */
  readonly host: string;
  readonly port: number;
  /** Where clients connect. */
  readonly clientHost: string;
  readonly clientPort: number;
  /** Machines with the same zone may fail together. Empty: it shares a zone with no other. */
  readonly zone: string;
  /** Whether it is to be emptied and removed. */
  readonly isLeaving: boolean;
  /** Increases with each change. */
  readonly version: number;
  /** Where cluster clients connect. It is missing without such a port, and 0 while unknown. */
  readonly clusterPort?: number | undefined;
  /** See {@link processCountOf}. It is missing while that is the founding count. */
  readonly processes?: number | undefined;
  /** It never changes. {@link isStandby} tells the present role. */
  readonly joinedAsStandby?: boolean | undefined;
}

/**
 * The roles that the last switchover has given to the machines. They spread as one record, so that
 * no map has half of them, and no change of a machine's address can undo one.
 */
export interface Switchover {
  /** Increases with each switchover. */
  readonly version: number;
  readonly voters: readonly number[];
  readonly standbys: readonly number[];
}

export interface ShardMember {
  readonly id: number;
  readonly isVoter: boolean;
  /** `steady`: it keeps up with the log. A voter has also answered without a pause for a while. */
  readonly health: 'steady' | 'up' | 'down';
}

/** A shard as its leader describes it. It names only committed memberships. */
export interface ShardRecord {
  readonly term: number;
  /** Increases with each change within a term. */
  readonly version: number;
  /** Null before the first election. */
  readonly leader: number | null;
  /** By id. */
  readonly members: readonly ShardMember[];
  /** The last removed member of each machine. */
  readonly removed: readonly number[];
  /** That of the map when the group was founded. The first groups of a cluster have none. */
  readonly generation?: number | undefined;
  /** The machines of its first voters, if it has a generation. */
  readonly founders?: readonly number[] | undefined;
  /** It is missing while the shard owns what it was founded with. */
  readonly ownership?: Ownership | undefined;
  /** Only shard 0 has it, while the number of shards changes. */
  readonly resharding?: ReshardSummary | undefined;
}

/**
 * Which machines there are, and where the shards are. It spreads by gossip and may be out of date.
 * That never affects the data, because the Raft group of a shard alone decides about its members.
 */
export interface ClusterMap {
  /** The id of shard 0's Raft group. Empty until that has one. */
  readonly clusterId: string;
  /** How many voters a shard should have. */
  readonly replicas: number;
  /** By id. Empty on a machine that has not been added to a cluster yet. */
  readonly machines: readonly Machine[];
  readonly shards: readonly ShardRecord[];
  /** See {@link foundingCountOf}. It is missing while the cluster has just those shards. */
  readonly foundingCount?: number | undefined;
  /** How often shard 0 has founded or retired groups. It is missing until it does. */
  readonly generation?: number | undefined;
  readonly switchover?: Switchover | undefined;
}

/** The number of shards with which the cluster was founded. It is 1 if it began without any. */
export function foundingCountOf({ foundingCount, shards }: ClusterMap): number {
  return foundingCount ?? shards.length;
}

/** How many processes a machine runs. It is 0 for a member that still runs without shards. */
export function processCountOf(map: ClusterMap, machine: Machine): number {
  return machine.processes ?? foundingCountOf(map);
}

/** The newer of each record. Returns `own` if `other` has no news or is another cluster's. */
export function mergeMaps(own: ClusterMap, other: ClusterMap): ClusterMap {
  const clusterId = own.clusterId || other.clusterId;
  if (other.clusterId !== '' && other.clusterId !== clusterId) return own;
  if (other.machines.length === 0) return own;
  if (own.machines.length === 0) return other;
  if (foundingCountOf(other) !== foundingCountOf(own)) return own;
  const named = clusterId === own.clusterId ? own : { ...own, clusterId };
  const isLater = (other.generation ?? 0) > (own.generation ?? 0);
  const { generation, foundingCount, shards } = other;
  const [base, records] = isLater
    ? [{ ...named, generation, foundingCount, shards }, own.shards]
    : [named, shards];
  return records.reduce(
    (map, record, shard) => withShard(map, shard, record),
    other.machines.reduce(withMachine, withSwitchover(base, other.switchover)),
  );
}

/** Returns `map` itself unless the record is newer. */
export function withShard(map: ClusterMap, shard: number, record: ShardRecord): ClusterMap {
  const known = map.shards[shard];
  // Only a later map can bring another group.
  if (known === undefined || known.generation !== record.generation) return map;
  const isNewer = (record.term - known.term || record.version - known.version) > 0;
  return isNewer ? { ...map, shards: map.shards.with(shard, record) } : map;
}

/** Returns `map` itself unless the record is newer. */
export function withMachine(map: ClusterMap, machine: Machine): ClusterMap {
  const known = map.machines.find(({ id }) => id === machine.id);
  if (known !== undefined && !supersedes(machine, known)) return map;
  const machines = [...map.machines.filter((one) => one !== known), machine];
  return { ...map, machines: machines.sort((a, b) => a.id - b.id) };
}

/** Returns `map` itself unless the record is newer. */
export function withSwitchover(map: ClusterMap, switchover: Switchover | undefined): ClusterMap {
  const isNewer = switchover && (!map.switchover || supersedes(switchover, map.switchover));
  return isNewer ? { ...map, switchover } : map;
}

/** Of two concurrent changes, every machine keeps the same one. */
function supersedes<T extends { readonly version: number }>(one: T, other: T): boolean {
  if (one.version !== other.version) return one.version > other.version;
  return JSON.stringify(one) > JSON.stringify(other);
}

/** The machines on which a shard has its voters. */
export function votersOf({ members }: ShardRecord): number[] {
  return members.filter(({ isVoter }) => isVoter).map(({ id }) => machineOf(id));
}

/** Whether the members on a machine are meant to be learners for good. */
export function isStandby({ machines, switchover }: ClusterMap, machine: number): boolean {
  if (switchover?.voters.includes(machine) === true) return false;
  if (switchover?.standbys.includes(machine) === true) return true;
  return machines.some(({ id, joinedAsStandby }) => id === machine && joinedAsStandby === true);
}

export function hasStandbys(map: ClusterMap): boolean {
  return machinesOf(map).some(({ id }) => isStandby(map, id));
}

/** The machines on which a shard has its standbys. */
export function standbysOf(map: ClusterMap, { members }: ShardRecord): number[] {
  const learners = members.filter(({ isVoter }) => !isVoter).map(({ id }) => machineOf(id));
  return learners.filter((machine) => isStandby(map, machine));
}

/** Whether a machine was to be removed and has no members left. */
export function isGone({ shards }: ClusterMap, machine: Machine): boolean {
  const isThere = ({ id }: ShardMember) => machineOf(id) === machine.id;
  return machine.isLeaving && !shards.some(({ members }) => members.some(isThere));
}

/**
 * Whether cluster clients can be sent to ports of their own. A machine without one may be from a
 * time when nobody opened those ports in the firewall, so new machines wait for it.
 */
export function hasClusterPorts(map: ClusterMap): boolean {
  return map.machines.every((one) => one.clusterPort !== undefined || isGone(map, one));
}

/** The machines that belong to the cluster. */
export function machinesOf(map: ClusterMap): Machine[] {
  return map.machines.filter((machine) => !isGone(map, machine));
}

/** The members of a cluster without shards that have not been restarted with shards yet. */
export function machinesWithoutShards(map: ClusterMap): Machine[] {
  return machinesOf(map).filter(({ processes }) => processes === 0);
}

/** Whether the shards and their slots are still those of the founding. */
export function isAsFounded(map: ClusterMap): boolean {
  return map.foundingCount === undefined && map.shards.every((one) => one.ownership === undefined);
}

/**
 * Whether two maps differ at most in how far slots have moved. That changes many times a second,
 * and a process that needs it at once asks the shard, so such news may wait.
 */
export function hasSameLayout(one: ClusterMap, other: ClusterMap): boolean {
  return one === other || layoutOf(one) === layoutOf(other);
}

function layoutOf({ clusterId, generation, machines, shards, switchover }: ClusterMap): string {
  const groups = shards.map(({ term, leader, members, removed }) => [
    term,
    leader,
    members,
    removed,
  ]);
  const { count, pinned } = shards[0]?.ownership ?? {};
  return JSON.stringify([clusterId, generation, machines, groups, count, pinned, switchover]);
}
