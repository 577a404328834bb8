/** What a node on disk knows about its next checkpoint. */
export interface CheckpointNeeds {
  /** The changed records in memory. */
  readonly dirtyBytes: number;
  /** The same, as a multiple of the amount that makes a checkpoint due. */
  readonly backlog: number;
  /** The size of the current checkpoint. */
  readonly checkpointBytes: number;
  /** Why the last checkpoint failed, or null. */
  readonly failure: string | null;
  /** It is null if the free space is not known. */
  readonly freeBytes: number | null;
}

/** One failure need not stop writes, so changes may grow a little beyond their usual amount. */
const backlogMax = 1.5;
/** A checkpoint merges up to this multiple of its changes, and may finish one large merge. */
const mergedPerChanged = 8;
const lastMergeBytes = 128 * 1024 * 1024;

/** Why a node on disk can take no more data, or null if it can. */
export function diskShortage(needs: CheckpointNeeds): string | null {
  const { dirtyBytes, backlog, checkpointBytes, failure, freeBytes } = needs;
  if (failure !== null && backlog >= backlogMax) return `checkpoints fail: ${failure}`;
  if (freeBytes === null) return null;
  const mergedBytes = Math.min(checkpointBytes, lastMergeBytes + mergedPerChanged * dirtyBytes);
  const neededBytes = Math.ceil(2 * dirtyBytes + mergedBytes);
  return freeBytes < neededBytes
    ? `${freeBytes} bytes are free, and the next checkpoint may need ${neededBytes}`
    : null;
}
