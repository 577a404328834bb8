/** How a simulated node makes, sends and receives snapshots. */
export interface SnapshotBehaviour {
  /** The node makes a snapshot after applying this many entries since the last one. */
  readonly everyEntries: number;
  /** Number of entries up to the snapshot's index that stay in the log. */
  readonly trailingEntries: number;
  /** The size of the chunks in which snapshots are sent. */
  readonly chunkBytesMax: number;
  /** Mean time until a snapshot is durable, this node's own or a peer's; virtual ms. */
  readonly saveMeanMs: number;
  /** Mean time until a chunk of a peer's snapshot is stored; virtual ms. */
  readonly chunkMeanMs: number;
  /** Probability that a snapshot, or a chunk of one, cannot be written or read. */
  readonly failureRate: number;
  /**
   * Probability that the process dies when a snapshot is durable, before it is notified. It
   * restarts soon after.
   */
  readonly crashRate: number;
}

export const noSnapshotFaults = { failureRate: 0, crashRate: 0 } as const;
