import { sumOf } from '@kiwi/kernel';
import { foundersFor, machineOf } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import type { MemberRoom } from '../control/room-messages.ts';
import { shortageText } from './shortage.ts';
import type { Limit } from './shortage.ts';

/** Keys that one shard will give to another, with about the memory that they take. */
export interface SizedTransfer {
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
}

export interface RoomForecast {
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
type AskRoom = (machine: number, shard: number) => Promise<MemberRoom>;

interface Member {
  readonly machine: number;
  readonly shard: number;
  readonly room: MemberRoom;
}

/** Says whether all members and their machines can hold what these transfers bring them. */
export async function forecastRoom(
  map: ClusterMap,
  transfers: readonly SizedTransfer[],
  ask: AskRoom,
): Promise<RoomForecast> {
  const shards = [...new Set(transfers.flatMap(({ from, to }) => [from, to]))].sort(
    (a, b) => a - b,
  );
  const places = placesOf(map, shards);
  const answers = await Promise.allSettled(places.map(({ machine, shard }) => ask(machine, shard)));
  const members = places.flatMap((place, i): Member[] => {
    const answer = answers[i];
    return answer?.status === 'fulfilled' ? [{ ...place, room: answer.value }] : [];
  });
  const [obstacles, evictions]: [string[], string[]] = [[], []];
  const check = (
    who: string,
    limit: Limit,
    free: number | null,
    bytes: number,
    evicts: boolean,
  ) => {
    if (free === null || bytes <= free) return;
    (evicts ? evictions : obstacles).push(shortageText(who, limit, free, bytes));
  };
  const gainOf = (shard: number, shareOf: (from: number) => number = () => 1) =>
    sumOf(
      transfers.map(
        ({ from, to, bytes }) =>
          bytes * shareOf(from) * (Number(to === shard) - Number(from === shard)),
      ),
    );
  const heapShareOf = (from: number) => {
    const room = members.find(({ shard, room }) => shard === from && !room.isOnDisk)?.room;
    return room === undefined ? 0 : room.heapDataBytes / Math.max(1, room.dataBytes);
  };
  for (const { machine, shard, room } of members) {
    const who = processName(machine, shard);
    check(who, 'maxmemory', room.allowedBytes, gainOf(shard), room.evicts);
    if (room.isOnDisk) continue;
    check(who, 'memory', room.processBytes, gainOf(shard), room.evicts);
    check(who, 'heap', room.heapBytes, gainOf(shard, heapShareOf), room.evicts);
  }
  for (const [machine, room] of new Map(members.map((one) => [one.machine, one.room]))) {
    const gains = places.filter((one) => one.machine === machine).map(({ shard }) => gainOf(shard));
    const who = `Machine ${machine}`;
    if (!room.isOnDisk) check(who, 'memory', room.machineBytes, sumOf(gains), room.evicts);
    const arriving = sumOf(gains.map((gain) => Math.max(0, gain)));
    // Each shard keeps room on the shared disk for its own data, so the fullest one counts.
    const spare = members.flatMap((one) =>
      one.machine === machine ? (one.room.diskBytes ?? []) : [],
    );
    const diskBytes = spare.length === 0 ? null : Math.min(...spare);
    check(who, 'disk', diskBytes, arriving * diskBytesPerByte, false);
  }
  const silent = places.filter((_, i) => answers[i]?.status === 'rejected');
  const unanswered = silent.map(({ machine, shard }) => `shard ${shard} on machine ${machine}`);
  return { obstacles, evictions, unanswered };
}

export function processName(machine: number, shard: number): string {
  return `Shard ${shard} on machine ${machine}`;
}

/** Where these shards have their members, or will get them when they are founded. */
function placesOf(map: ClusterMap, shards: readonly number[]): Omit<Member, 'room'>[] {
  const voters = [
    ...map.shards.map(({ members }) => members.map(({ id }) => machineOf(id))),
    ...foundersFor(map, Math.max(0, ...shards) + 1),
  ];
  return shards.flatMap((shard) =>
    [...new Set(voters[shard])].map((machine) => ({ machine, shard })),
  );
}
