import type { BackupTarget } from '../backup-target.ts';
import { LostFileError } from '../errors.ts';
import { firstMissing } from '../format/listing.ts';
import { checkpointFolder, checkpointName, logFolder, logName } from '../format/names.ts';
import type { StoredCheckpoint, StoredLogPiece } from '../format/names.ts';
import type { StoredProgress } from '../format/progress.ts';

/**
 * Notices that the target is no longer the one that this leader has written to: its volume was
 * unmounted or has returned, or somebody has emptied it or put an older copy in its place.
 *
 * Before a copy, the progress must be the one that was written last. After it, the new pieces of
 * the log must lie beside the file that they continue, which covers a switch in between. It
 * outlasts sessions, because an unmount often causes an error first.
 */
export class Continuity {
  readonly #target: BackupTarget;
  #progress: StoredProgress | null = null;
  #checkpoint: StoredCheckpoint | null = null;
  /** The last piece that was found in the target, and those that were written since. */
  #pieces: StoredLogPiece[] = [];
  #hasNewPieces = false;

  constructor(target: BackupTarget) {
    this.#target = target;
  }

  wrotePiece(piece: StoredLogPiece): void {
    this.#pieces.push(piece);
    this.#hasNewPieces = true;
  }

  wroteProgress(progress: StoredProgress): void {
    this.#progress = progress;
  }

  /** This checkpoint is complete in the target. */
  foundCheckpoint(checkpoint: StoredCheckpoint): void {
    this.#checkpoint = checkpoint;
  }

  /** A loss is known, and its repair finds out for itself what the target has. */
  forgetFiles(): void {
    this.#checkpoint = null;
    this.#pieces = [];
    this.#hasNewPieces = false;
  }

  /**
   * Whether the progress that is in the target now is the last one written. If not, a late request
   * of a former leader may have replaced it, so only a missing file proves an exchange.
   *
   * @throws LostFileError
   */
  async isUnchanged(found: StoredProgress | null): Promise<boolean> {
    if (this.#progress === null || (found && markOf(found) === markOf(this.#progress))) return true;
    const path = (await this.#missingPiece()) ?? (await this.#missingCheckpoint());
    this.#progress = null;
    if (path !== null) throw this.#lost(path, true);
    return false;
  }

  /** Call it after a copy that has written anything. @throws LostFileError */
  async confirm(): Promise<void> {
    const [first] = this.#pieces;
    const beginsAtCheckpoint = first === undefined || !this.#isNeeded(first);
    const path =
      (await this.#missingPiece()) ?? (beginsAtCheckpoint ? await this.#missingCheckpoint() : null);
    // A cleanup job removes old files, which the end of a busy log does not have.
    if (path !== null) throw this.#lost(path, this.#hasNewPieces);
    this.#pieces = this.#pieces.slice(-1);
    this.#hasNewPieces = false;
  }

  /** The retention may remove the log up to the checkpoint. */
  #isNeeded({ lastIndex }: StoredLogPiece): boolean {
    return lastIndex > (this.#checkpoint?.index ?? 0);
  }

  #missingPiece(): Promise<string | null> {
    const needed = this.#pieces.filter((piece) => this.#isNeeded(piece));
    return firstMissing(this.#target, logFolder, needed.map(logName));
  }

  #missingCheckpoint(): Promise<string | null> {
    const names = this.#checkpoint === null ? [] : [checkpointName(this.#checkpoint)];
    return firstMissing(this.#target, checkpointFolder, names);
  }

  #lost(path: string, wasExchanged: boolean): LostFileError {
    this.#progress = null;
    this.forgetFiles();
    return new LostFileError(this.#target.name, path, wasExchanged);
  }
}

function markOf({ writer, index, timeMs, piece, checkpoint }: StoredProgress): string {
  return [writer?.id, index, timeMs, piece?.lastIndex, checkpoint?.index].join();
}
