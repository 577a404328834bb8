import { humanBytes } from '@kiwi/redis-server';
import type { MemberCapacity } from './member-capacity.ts';

const onDisk = 'keep the data on disk with storage.memory_bytes';
const limits = {
  maxmemory: ['below maxmemory', 'Raise maxmemory, which counts for each shard, or delete keys'],
  memory: ['of memory', `Give it more memory, add machines, or ${onDisk}`],
  heap: ['on its JavaScript heap', `Start it with a larger heap, or ${onDisk}`],
  disk: ['on its disk', 'Give it a larger disk, or add machines'],
} as const;

/** Keys go into the log, and then into a checkpoint. */
const diskBytesPerByte = 2;

export function processName({ machine, shard }: Record<'machine' | 'shard', number>): string {
  return `Shard ${shard} on machine ${machine}`;
}

/** Says that somebody lacks room, and what to do. Returns null if the bytes fit. */
export function lack(who: string, limit: keyof typeof limits, free: number | null, bytes: number) {
  if (free === null || bytes <= free) return null;
  const [place, advice] = limits[limit];
  return `${who} has ${humanBytes(free)} left ${place}, and needs ${humanBytes(Math.ceil(bytes))}. ${advice}.`;
}

/** Why a member cannot take so many bytes now, or null. */
export function shortageOf(who: string, capacity: MemberCapacity, bytes: number): string | null {
  // A cache is always full, and makes room by itself.
  const added = capacity.evicts && bytes <= capacity.dataBytes ? 0 : bytes;
  const ofAny =
    lack(who, 'disk', capacity.diskBytes, bytes * diskBytesPerByte) ??
    lack(who, 'maxmemory', capacity.allowedBytes, added);
  if (ofAny !== null || capacity.isOnDisk) return ofAny;
  // Below its fair share, it gets more memory soon, and need not evict.
  const ofShare = lack(who, 'memory', capacity.shareBytes, capacity.hasFairShare ? added : bytes);
  return lack(who, 'heap', capacity.heapBytes, added) ?? ofShare;
}
