/** Limits for writing, and for the memory that a file or a peer can make a node allocate. */
export interface CheckpointLimits {
  /** The longest page. */
  readonly pageBytesMax: number;
  /** The longest page key, in bytes of UTF-8; 65,535 at most. */
  readonly keyBytesMax: number;
  /** The longest meta, and the longest header. */
  readonly headBytesMax: number;
  /**
   * A segment accepts no further page beyond this size. With one more page it must stay below 4
   * GiB.
   */
  readonly segmentBytesMax: number;
  /** `separate` does not end a segment below this size. One below half of it counts as small. */
  readonly segmentBytesMin: number;
  /** With more small segments, the smallest are rewritten together. */
  readonly segmentsMax: number;
  /** The files that all `OpenPages` of a storage together keep open. */
  readonly openFilesMax: number;
  /** Bytes per write. */
  readonly blockBytes: number;
  /** Bytes per read. */
  readonly readBytes: number;
  /** Bytes between two syncs, so that other syncs of the disk never wait for a large one. */
  readonly unsyncedBytesMax: number;
}

const mebibyte = 1024 * 1024;

export const defaultLimits: CheckpointLimits = {
  pageBytesMax: 64 * mebibyte,
  keyBytesMax: 1024,
  headBytesMax: 64 * mebibyte,
  segmentBytesMax: 256 * mebibyte,
  segmentBytesMin: mebibyte,
  segmentsMax: 128,
  openFilesMax: 128,
  blockBytes: mebibyte,
  readBytes: mebibyte,
  unsyncedBytesMax: mebibyte,
};

/** Every segment of a checkpoint but its last has at least this size. */
export function separableBytes(limits: CheckpointLimits): number {
  return Math.min(limits.segmentBytesMin, limits.segmentBytesMax);
}
