/**
 * The end of the stream when a node stopped. The bytes of a stream never change, so they are valid
 * in any later run.
 */
export interface SavedBacklog {
  /** The replication id. */
  readonly id: string;
  /** The offset of the first byte. */
  readonly start: number;
  readonly bytes: Buffer;
}
