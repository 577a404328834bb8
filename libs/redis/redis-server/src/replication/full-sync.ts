/** All data as an RDB file, for replicas that begin to follow. */
export interface FullSync {
  /** The replication id and offset at which the stream continues. Null when there is no stream. */
  readonly position: { readonly id: string; readonly offset: number } | null;
  /** The length of the file. */
  readonly bytes: number;
  /** Reads the file in pieces. */
  read(): AsyncIterable<Buffer>;
  /** Must be called once, when the file is no longer needed. */
  release(): void;
}

/**
 * Writes a file with the present data. Rejects with an error whose `message` gives the reason.
 * @param isUrgent whether the file now matters more than the speed of clients
 */
export type FullSyncSource = (isUrgent: () => boolean) => Promise<FullSync>;
