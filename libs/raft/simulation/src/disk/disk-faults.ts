/** How a {@link SimulatedDisk} behaves. Times in virtual ms. */
export interface DiskFaults {
  /** The minimum time from the start of a write until it is durable. */
  readonly writeMinMs: number;
  /** Mean of the exponentially distributed time added to the minimum. */
  readonly writeMeanMs: number;
  /** Mean time to read entries from disk. */
  readonly readMeanMs: number;
  /**
   * False: one write at a time. Later writes are joined into the next one (group commit, as in
   * `RaftNode`). True: every write starts at once, and writes become durable in order.
   */
  readonly pipelined: boolean;
  /** Probability that a write starts a slow period of the disk. */
  readonly slowRate: number;
  /** Writes take this many times as long during a slow period. */
  readonly slowFactor: number;
  /** Mean length of a slow period. */
  readonly slowMeanMs: number;
  /** Probability that a write fails. The disk then refuses all writes until the node restarts. */
  readonly failureRate: number;
}

/** A fast disk that never fails. A crash still loses unsynced data. */
export const faultlessDisk: DiskFaults = {
  writeMinMs: 0.3,
  writeMeanMs: 0.2,
  readMeanMs: 0.2,
  pipelined: false,
  slowRate: 0,
  slowFactor: 1,
  slowMeanMs: 0,
  failureRate: 0,
};
