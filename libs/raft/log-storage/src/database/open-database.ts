import { KiwiError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { checkFiles } from '../leveldb/files/check-files.ts';
import { assertUnlocked, createLogDatabase } from './log-database.ts';
import type { LogDatabase, LogDatabaseTuning } from './log-database.ts';
import { openError } from './storage-errors.ts';

/**
 * Opens or creates the database in `directory` after checking its files. LevelDB itself would
 * continue with the readable part and delete the rest.
 *
 * @throws StorageError `KIWI_STORAGE_LOCKED`, `KIWI_LOG_CORRUPT`, `KIWI_STORAGE_OPEN_FAILED`
 */
export async function openDatabase(
  directory: string,
  logger: Logger,
  tuning?: LogDatabaseTuning,
): Promise<LogDatabase> {
  try {
    await assertUnlocked(directory);
    for (const end of await checkFiles(directory)) {
      logger.warn('log_torn_end_dropped', { directory, ...end });
    }
    const database = createLogDatabase(directory, tuning);
    await database.open();
    return database;
  } catch (error) {
    throw error instanceof KiwiError ? error : openError(directory, error);
  }
}
