import type { DiskSettings } from '@kiwi/keyspace';
import type { MemoryCapacity } from '@kiwi/replica';

/**
 * The share of its capacity that a node on disk fills without a budget. The rest leaves room for
 * bursts of writes, and for the system's cache of files.
 */
const defaultShare = 1 / 2;
/** The share of the heap's capacity that cached values fill. The rest is for values in use. */
const heapShare = 1 / 2;

/**
 * How much of its data a process keeps in memory.
 *
 * @param machineBytes the budget for all shards of the machine, or null
 */
export function diskSettings(
  machineBytes: number | null,
  capacity: MemoryCapacity,
  shard: { readonly localShards: number } | null,
): DiskSettings {
  return {
    memoryBytes:
      machineBytes === null ? null : Math.floor(machineBytes / (shard?.localShards ?? 1)),
    defaultBytes: Math.floor(capacity.totalBytes * defaultShare),
    heapBytes: capacity.heapBytes * heapShare,
  };
}
