/** Buckets of a histogram, as counted since the start of the process. */
export interface Histogram {
  /** Upper bounds of the buckets in seconds, ascending, without infinity. */
  readonly bounds: ArrayLike<number>;
  /** Observations per bucket: one more than `bounds`, for values above the last bound. */
  readonly counts: ArrayLike<number>;
}

/** The figures of a node. Counters only grow while its process runs. */
export interface LoadCounters {
  readonly readSeconds: Histogram;
  readonly writeSeconds: Histogram;
  /** Commands that need neither data nor the log. */
  readonly otherSeconds: Histogram;
  /** Synced writes to the log. */
  readonly diskSeconds: Histogram;
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly keys: number;
  readonly memoryBytes: number;
}
