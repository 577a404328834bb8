/** What the operator sees of the backup. All totals since the process start. */
export interface BackupStatus {
  /** Whether this node copies now. */
  readonly isCopying: boolean;
  /** How long ago the oldest write was made that is not copied yet; 0 when everything is. */
  readonly lagMs: number;
  /** When this node last had copied everything, in Unix ms. Null before the first time. */
  readonly lastSuccessMs: number | null;
  /** Why the last attempt failed. Null if it succeeded. */
  readonly lastError: string | null;
  /** Files that earlier moments need, and that something else has removed or archived. */
  readonly lostFiles: number;
  readonly failures: number;
  readonly checkpoints: number;
  readonly copiedBytes: number;
}
