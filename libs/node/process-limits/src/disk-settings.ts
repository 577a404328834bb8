import type { DiskSettings } from '@kiwi/keyspace';
import type { MemoryCapacity } from '@kiwi/coordinator';

/**
 * The share of its capacity that a node on disk fills without a budget. The rest leaves room for
 * bursts of writes, and for the system's cache of files.
 */
const defaultShare = 1 / 2;
/** No budget exceeds this share of the free capacity, so a full cache never refuses writes. */
const budgetShareMax = 0.85;
/** The share of the heap's capacity that cached values fill. The rest is for values in use. */
const cachedHeapShare = 1 / 2;

/** Knows this process's part of a budget. It is null without shards. */
type Shard = { readonly memory: { budgetOf(machineBytes: number): number } } | null;

/** One process's part of the machine's budget. */
export function budgetShare(machineBytes: number, shard: Shard): number {
  return Math.floor(shard?.memory.budgetOf(machineBytes) ?? machineBytes);
}

/**
 * How much of its data a process keeps in memory.
 *
 * @param machineBytes the budget for all shards of the machine, or null
 * @param otherBytes the memory that the process uses for everything but data
 */
export function diskSettings(
  machineBytes: number | null,
  capacity: MemoryCapacity,
  shard: Shard,
  otherBytes = 0,
): DiskSettings {
  const freeBytes = Math.max(0, capacity.totalBytes - otherBytes);
  const shareBytes = budgetShare(machineBytes ?? 0, shard);
  return {
    memoryBytes:
      machineBytes === null ? null : Math.floor(Math.min(shareBytes, freeBytes * budgetShareMax)),
    defaultBytes: Math.floor(freeBytes * defaultShare),
    heapBytes: capacity.heapBytes * cachedHeapShare,
  };
}
