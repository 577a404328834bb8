import { StorageError } from '@kiwi/kernel';

/** The place of the backup refused an operation: `KIWI_BACKUP_TARGET`. */
export function targetError(target: string, what: string, cause?: unknown): StorageError {
  return new StorageError('KIWI_BACKUP_TARGET', `The backup in ${target} ${what}.`, {
    cause,
    details: { target },
  });
}

/** The place holds the backup of another cluster: `KIWI_BACKUP_FOREIGN`. */
export function foreignError(target: string, what: string): StorageError {
  return new StorageError(
    'KIWI_BACKUP_FOREIGN',
    `${target} ${what}. Choose an empty directory or another prefix.`,
    { details: { target } },
  );
}

/** A file of the backup is missing or damaged: `KIWI_BACKUP_DAMAGED`. */
export function damagedError(path: string, what: string, cause?: unknown): StorageError {
  return new StorageError('KIWI_BACKUP_DAMAGED', `The backup file ${path} ${what}.`, {
    cause,
    details: { path },
  });
}

/** The backup does not reach the wanted moment: `KIWI_BACKUP_INCOMPLETE`. */
export function incompleteError(message: string): StorageError {
  return new StorageError('KIWI_BACKUP_INCOMPLETE', message);
}

/** A file does not fit the keys, or the lack of them: `KIWI_BACKUP_KEY`. */
export function keyError(path: string, what: string): StorageError {
  return new StorageError('KIWI_BACKUP_KEY', `The backup file ${path} ${what}.`, {
    details: { path },
  });
}
