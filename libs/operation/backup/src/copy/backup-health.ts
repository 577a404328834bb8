import { messageOf } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { LostFileError } from '../errors.ts';

/** What a leader knows about the state of its backup. It logs each change once. */
export class BackupHealth {
  // See `BackupStatus`.
  lastError: string | null = null;
  lastSuccessMs: number | null = null;
  lostFiles = 0;
  wasExchanged = false;
  failures = 0;
  /** The failures since the log was last copied. */
  failuresInARow = 0;
  readonly #logger: Logger;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  failed(error: unknown): void {
    const reason = messageOf(error);
    if (reason !== this.lastError) this.#logger.warn('backup_failed', { reason });
    this.lastError = reason;
    this.wasExchanged ||= error instanceof LostFileError && error.wasExchanged;
    this.failures++;
    this.failuresInARow++;
  }

  /** The log is copied, and all checks have passed. */
  recovered(): void {
    if (this.lostFiles === 0) this.wasExchanged = false;
    if (this.lastError === null) return;
    this.lastError = null;
    this.#logger.info('backup_recovered');
  }

  /** A check has found that these files are lost. */
  checked(lost: readonly string[]): void {
    if (lost.length > this.lostFiles) {
      this.#logger.warn('backup_files_lost', { files: lost.length, first: lost[0] });
    }
    this.lostFiles = lost.length;
  }

  /** Another node makes the backup now. */
  forget(): void {
    this.lastError = null;
    this.lostFiles = this.failuresInARow = 0;
    this.wasExchanged = false;
  }
}
