import { humanBytes } from '@kiwi/redis-server';
import type { MemberRoom } from '../control/room-messages.ts';

const advice = {
  maxmemory: 'Raise maxmemory, which counts for each shard, or delete keys.',
  memory: 'Give it more memory, add machines, or keep the data on disk with storage.memory_bytes.',
  heap: 'Start it with a larger heap, or keep the data on disk with storage.memory_bytes.',
  disk: 'Give it a larger disk, or add machines.',
} as const;

const places = {
  maxmemory: 'below maxmemory',
  memory: 'of memory',
  heap: 'on its JavaScript heap',
  disk: 'on its disk',
} as const;

export type Limit = keyof typeof advice;

/** Keys go into the log, and then into a checkpoint. */
const diskBytesPerByte = 2;

/** Says that somebody lacks room, and what to do. */
export function shortageText(who: string, limit: Limit, freeBytes: number, bytes: number): string {
  const [free, needed] = [humanBytes(freeBytes), humanBytes(Math.ceil(bytes))];
  return `${who} has ${free} left ${places[limit]}, and needs ${needed}. ${advice[limit]}`;
}

/** The limit that keeps a member from taking so many bytes now, with what it leaves; or null. */
export function shortageOf(room: MemberRoom, bytes: number): [Limit, number, number] | null {
  const { allowedBytes, diskBytes, shareBytes, heapBytes } = room;
  const diskNeed = bytes * diskBytesPerByte;
  if (diskBytes !== null && diskNeed > diskBytes) return ['disk', diskBytes, diskNeed];
  // A cache is always full, and makes room by itself.
  const makesRoom = room.evicts && bytes <= room.dataBytes;
  if (bytes > (allowedBytes ?? Infinity) && !makesRoom)
    return ['maxmemory', allowedBytes ?? 0, bytes];
  if (room.isOnDisk) return null;
  if (bytes > heapBytes && !makesRoom) return ['heap', heapBytes, bytes];
  // Below its fair share, it gets more memory soon, and need not evict.
  return bytes > shareBytes && !(makesRoom && room.hasFairShare)
    ? ['memory', shareBytes, bytes]
    : null;
}
