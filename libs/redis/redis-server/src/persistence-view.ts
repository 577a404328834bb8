/** Progress of loading at the start. */
export interface LoadingProgress {
  /** The time is in Unix ms. */
  readonly startedAtMs: number;
  readonly totalBytes: number;
  readonly loadedBytes: number;
}

/** The continuous copy of the data outside the cluster. */
export interface BackupProgress {
  /** Whether this node copies. The others stand by. */
  readonly isCopying: boolean;
  /** Whether it has found that a restore works. */
  readonly isRestorable: boolean;
  /** Age of the oldest write that is not copied yet. */
  readonly lagMs: number;
  /** The time of the last success in Unix ms, or null if there was none. */
  readonly lastSuccessMs: number | null;
  /** Why the last attempt failed. Null if it succeeded. */
  readonly lastError: string | null;
  /** Files that earlier moments need, and that something else has removed or archived. */
  readonly lostFiles: number;
}

/**
 * What commands report about this node's checkpoints and log. The package that assembles the server
 * implements it.
 */
export interface PersistenceView {
  /**
   * It is not null from the start until the checkpoint is loaded and the following log replayed.
   * Until then, only commands with the flag `loading` run. It must be cheap, because it is read for
   * every command.
   */
  readonly loading: LoadingProgress | null;
  /** Start of the checkpoint in progress in Unix ms, or null. */
  readonly savingSinceMs: number | null;
  /**
   * Completion of the newest checkpoint in Unix ms. Before the first one, the start of the process.
   */
  readonly lastSaveMs: number;
  readonly lastSaveDurationMs: number | null;
  /** Why the last checkpoint failed. Null if it succeeded. */
  readonly lastSaveFailed: string | null;
  /** The number of checkpoints since the process started. */
  readonly saves: number;
  /** The number of key changes since the start of the newest checkpoint. */
  readonly changesSinceSave: number;
  /** The number of keys loaded from the checkpoint at the start. */
  readonly loadedKeys: number;
  /** Size of the newest checkpoint in bytes, or 0 if there is none. */
  readonly checkpointBytes: number;
  /** Size of the log in bytes. */
  readonly logBytes: number;
  /** Log index of the newest checkpoint, or 0 if there is none. */
  readonly snapshotIndex: number;
  /** Index of the first entry still in the log. */
  readonly firstIndex: number;
  /** It is null or missing without a backup. */
  readonly backup?: BackupProgress | null;
  /**
   * Creates a checkpoint of everything applied at the time of this call, after one that may be in
   * progress. Resolves when it is durable. Rejects with an error whose `message` gives the reason.
   */
  save(): Promise<void>;
}

/** The view of a server that has only its log. */
export function withoutCheckpoints(startedMs: number): PersistenceView {
  return {
    loading: null,
    savingSinceMs: null,
    lastSaveMs: startedMs,
    lastSaveDurationMs: null,
    lastSaveFailed: null,
    saves: 0,
    changesSinceSave: 0,
    loadedKeys: 0,
    checkpointBytes: 0,
    logBytes: 0,
    snapshotIndex: 0,
    firstIndex: 1,
    save: () => Promise.reject(new Error('this server keeps no checkpoints')),
  };
}
