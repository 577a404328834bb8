/** The figures of a store. The store updates them in place, so reading them costs nothing. */
export class Counters {
  /** The memory of all memtables, also the frozen ones. */
  dirtyBytes = 0;
  /** The memory of cached summaries and blocks. */
  cacheBytes = 0;

  /** The size of all pages. This and the next four figures describe the last committed cut. */
  storedBytes = 0;
  stacks = 0;
  runs = 0;
  pages = 0;
  /** The size of the runs that are due for a merge. */
  mergeBacklogBytes = 0;

  /** The reads for lookups and scans, blocking or not. */
  reads = 0;
  blockingReads = 0;
  /** The bytes of `reads`. */
  bytesRead = 0;
  /** The bytes that cuts have read, to merge or rewrite them. */
  mergeBytesRead = 0;
  bytesWritten = 0;
  /** The keys and values of all puts and deletes. */
  bytesChanged = 0;
  merges = 0;
}

export type RunStatistics = Readonly<Counters>;
