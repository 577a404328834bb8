import type { Keyspace } from '@kiwi/keyspace';

/** How a node with data on disk fares. The counts begin again when a peer's state is installed. */
export interface StorageFigures {
  /** It is false while the budget waits for the third revision. */
  readonly isOnDisk: boolean;
  readonly budgetBytes: number;
  /** The memory of all keys and values if they were loaded. `maxmemory` limits it. */
  readonly dataBytes: number;
  /** The size of the runs. */
  readonly storedBytes: number;
  /** The memory of the records that wait for a checkpoint. */
  readonly changedBytes: number;
  readonly mergeBacklogBytes: number;
  /** The mean number of runs in which a key may be. It rises when merges fall behind. */
  readonly runsPerStack: number;
  /** Lookups of existing keys that found them in memory, and those that loaded them. */
  readonly hits: number;
  readonly misses: number;
  readonly reads: number;
  /** The reads during which the node did nothing else. */
  readonly blockingReads: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
}

/** Returns null if the data are in memory, and are meant to stay there. */
export function storageFigures(keyspace: Keyspace): StorageFigures | null {
  const { disk, diskSettings } = keyspace;
  const budgetBytes = disk?.budgetBytes ?? diskSettings.memoryBytes;
  if (budgetBytes === null) return null;
  const runs = disk?.records.statistics;
  return {
    isOnDisk: disk !== null,
    budgetBytes,
    dataBytes: Math.round(keyspace.contentBytes),
    storedBytes: runs?.storedBytes ?? 0,
    changedBytes: runs?.dirtyBytes ?? 0,
    mergeBacklogBytes: runs?.mergeBacklogBytes ?? 0,
    runsPerStack: runs === undefined ? 0 : runs.runs / Math.max(1, runs.stacks),
    hits: disk?.statistics.hits ?? 0,
    misses: disk?.statistics.loadedKeys ?? 0,
    reads: runs?.reads ?? 0,
    blockingReads: runs?.blockingReads ?? 0,
    readBytes: runs?.bytesRead ?? 0,
    writtenBytes: runs?.bytesWritten ?? 0,
  };
}
