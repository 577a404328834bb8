import type { Keyspace } from '@kiwi/keyspace';

/**
 * How a node with data on disk fares. The counts begin again when a peer's state is installed. It
 * returns null if the data are in memory, and are meant to stay there.
 */
export function storageFigures(keyspace: Keyspace) {
  const { disk, diskSettings } = keyspace;
  const budgetBytes = disk?.budgetBytes ?? diskSettings.memoryBytes;
  if (budgetBytes === null) return null;
  const runs = disk?.records.statistics;
  return {
    /** It is false while the budget waits for the third revision. */
    isOnDisk: disk !== null,
    budgetBytes,
    /** The memory of all keys and values if they were loaded. `maxmemory` limits it. */
    dataBytes: Math.round(keyspace.contentBytes),
    /** The size of the runs. */
    storedBytes: runs?.storedBytes ?? 0,
    /** The memory of the records that wait for a checkpoint. */
    changedBytes: runs?.dirtyBytes ?? 0,
    mergeBacklogBytes: runs?.mergeBacklogBytes ?? 0,
    /** The mean number of runs in which a key may be. It rises when merges fall behind. */
    runsPerStack: runs === undefined ? 0 : runs.runs / Math.max(1, runs.stacks),
    /** Lookups of existing keys that found them in memory, and those that loaded them. */
    hits: disk?.statistics.hits ?? 0,
    misses: disk?.statistics.loadedKeys ?? 0,
    reads: runs?.reads ?? 0,
    /** The reads during which the node did nothing else. */
    blockingReads: runs?.blockingReads ?? 0,
    readBytes: runs?.bytesRead ?? 0,
    writtenBytes: runs?.bytesWritten ?? 0,
  };
}
