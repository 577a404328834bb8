import { readdir } from 'node:fs/promises';
import { StorageError } from '@kiwi/kernel';

/** The storage of a directory's log: `SegmentLogStorage` or `LevelLogStorage`. */
export type LogEngine = 'segments' | 'leveldb';

/** Relative to the log's directory. */
export const segmentsFolder = 'segments';

/**
 * The engine that a directory uses. Null when it is empty or missing. Only reads file names,
 * without taking the lock.
 */
export async function storedLogEngine(directory: string): Promise<LogEngine | null> {
  const names = await namesIn(directory);
  if (names.includes(segmentsFolder)) return 'segments';
  return names.length > 0 ? 'leveldb' : null;
}

/** Empty when the directory is missing. @throws StorageError when it cannot be read */
async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT') return [];
    const reason = code === 'ENOTDIR' ? 'it is a file, not a directory' : message;
    const text = `the log's directory ${directory} cannot be read: ${reason}`;
    throw new StorageError('KIWI_STORAGE_OPEN_FAILED', text, { cause });
  }
}
