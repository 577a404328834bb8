import { sumOf } from '@kiwi/kernel';
import { recentLogBytes } from '@kiwi/memory';
import { foundersFor, machineOf } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import type { MemberCapacity } from './member-capacity.ts';
import { lack, processName } from './shortage.ts';

/** Keys that one shard will give to another, with about the memory that they take. */
export interface SizedTransfer {
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
}

export interface CapacityForecast {
  /** Why the transfers cannot end, in whole sentences that say what to do. */
  readonly obstacles: readonly string[];
  /** The same for limits that make a shard evict keys instead. */
  readonly evictions: readonly string[];
  /** The processes of which nothing is known. */
  readonly unanswered: readonly string[];
}

/**
 * Arriving keys take their size on disk, and their shard keeps half as much free for checkpoints.
 * Keys that leave free nothing yet, because the files of a source shrink only with later merges.
 */
const diskBytesPerByte = 3 / 2;

/** Rejects if the process does not answer. */
type AskCapacity = (machine: number, shard: number) => Promise<MemberCapacity>;

type Place = Readonly<Record<'machine' | 'shard', number>>;
export type Member = Place & { readonly capacity: MemberCapacity };

/** Returns the processes that answer. */
export async function askAll(places: readonly Place[], ask: AskCapacity): Promise<Member[]> {
  const asked = places.map(async (one) => ({
    ...one,
    capacity: await ask(one.machine, one.shard),
  }));
  return (await Promise.allSettled(asked)).flatMap((one) => ('value' in one ? [one.value] : []));
}

/** Says whether all members and their machines can hold what these transfers bring them. */
export async function forecastCapacity(
  map: ClusterMap,
  transfers: readonly SizedTransfer[],
  ask: AskCapacity,
): Promise<CapacityForecast> {
  const places = placesOf(map, transfers);
  const members = await askAll(places, ask);
  const obstacles: string[] = [];
  const evictions: string[] = [];
  const note = (text: string | null, evicts = false) => {
    if (text !== null) (evicts ? evictions : obstacles).push(text);
  };
  const gainOf = (shard: number, shareOf: (from: number) => number = () => 1) =>
    sumOf(
      transfers.map(
        ({ from, to, bytes }) =>
          bytes * shareOf(from) * (Number(to === shard) - Number(from === shard)),
      ),
    );
  const heapShareOf = (from: number) => {
    const capacity = members.find(
      ({ shard, capacity }) => shard === from && !capacity.isOnDisk,
    )?.capacity;
    return capacity === undefined ? 0 : capacity.heapDataBytes / Math.max(1, capacity.dataBytes);
  };
  for (const { machine, shard, capacity } of members) {
    const who = processName({ machine, shard });
    note(lack(who, 'maxmemory', capacity.allowedBytes, gainOf(shard)), capacity.evicts);
    if (capacity.isOnDisk) continue;
    note(lack(who, 'memory', capacity.processBytes, gainOf(shard)), capacity.evicts);
    note(lack(who, 'heap', capacity.heapBytes, gainOf(shard, heapShareOf)), capacity.evicts);
  }
  for (const [machine, capacity] of new Map(members.map((one) => [one.machine, one.capacity]))) {
    const who = `Machine ${machine}`;
    const isHere = (one: Place) => one.machine === machine;
    const shards = places.filter(isHere).map(({ shard }) => shard);
    const arriving = sumOf(shards.map((shard) => Math.max(0, gainOf(shard))));
    if (arriving === 0) continue;
    // Even keys that stay on their machine need room to move, and fill the log of a new shard.
    const logOf = (shard: number) =>
      map.shards[shard] ? 0 : Math.min(gainOf(shard), recentLogBytes);
    const bytes = sumOf(shards.map((one) => gainOf(one) + logOf(one))) + capacity.headroomBytes;
    if (!capacity.isOnDisk)
      note(lack(who, 'memory', capacity.machineBytes, bytes), capacity.evicts);
    // Each shard keeps room on the shared disk for its own data, so the fullest one counts.
    const spare = members.filter(isHere).map((one) => one.capacity.diskBytes ?? Infinity);
    note(lack(who, 'disk', Math.min(...spare), arriving * diskBytesPerByte));
  }
  const answered = new Set(members.map(processName));
  const silent = places.map(processName).filter((name) => !answered.has(name));
  return { obstacles, evictions, unanswered: silent.map((name) => name.toLowerCase()) };
}

/** Where the shards of these transfers have their members, or will when they are founded. */
function placesOf(map: ClusterMap, transfers: readonly SizedTransfer[]): Place[] {
  const named = new Set(transfers.flatMap(({ from, to }) => [from, to]));
  const shards = [...named].sort((a, b) => a - b);
  const voters = [
    ...map.shards.map(({ members }) => members.map(({ id }) => machineOf(id))),
    ...foundersFor(map, Math.max(0, ...shards) + 1),
  ];
  return shards.flatMap((shard) =>
    [...new Set(voters[shard])].map((machine) => ({ machine, shard })),
  );
}
