import { StorageError } from '@kiwi/kernel';

/** The error for a file that cannot be read. `offset` is the position of the fault. */
export function malformedFile(message: string, offset: number, cause?: unknown): StorageError {
  return new StorageError('KIWI_RDB_MALFORMED', message, { cause, details: { offset } });
}
