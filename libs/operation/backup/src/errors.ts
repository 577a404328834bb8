import { ConfigError, StorageError } from '@kiwi/kernel';

/** The target, the endpoint or the credentials cannot be used: `KIWI_BACKUP_INVALID`. */
export function invalidError(message: string): ConfigError {
  return new ConfigError('KIWI_BACKUP_INVALID', message);
}

/** The place of the backup refused an operation: `KIWI_BACKUP_TARGET`. */
export function targetError(target: string, what: string, cause?: unknown): StorageError {
  return new StorageError('KIWI_BACKUP_TARGET', `The backup in ${target} ${what}.`, {
    cause,
    details: { target },
  });
}

/** The store has a file, but leaves it out of a listing: `KIWI_BACKUP_TARGET`. */
export function listingError(target: string, path: string): StorageError {
  return targetError(
    target,
    `may not be restorable: the store has ${path}, but does not list it. ` +
      'With versioning, remove expired delete markers, or use another store',
  );
}

/** The target lacks a file that this leader has copied: `KIWI_BACKUP_TARGET`. */
export class LostFileError extends StorageError {
  /** Whether the whole target has changed, as when its volume was unmounted. */
  readonly wasExchanged: boolean;

  constructor(target: string, path: string, wasExchanged: boolean) {
    const cause = wasExchanged ? 'was exchanged, emptied or rolled back, and ' : '';
    const text = `The backup in ${target} ${cause}lacks ${path}. The leader copies again what a restore needs.`;
    super('KIWI_BACKUP_TARGET', text, { details: { target, path } });
    this.wasExchanged = wasExchanged;
  }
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

/** For a `catch`: a file that is damaged, or that needs a missing key, is as good as lost. */
export function nullIfUnreadable(error: unknown): null {
  const code = error instanceof StorageError ? error.code : '';
  if (code === 'KIWI_BACKUP_DAMAGED' || code === 'KIWI_BACKUP_KEY') return null;
  throw error;
}

/** A file does not fit the keys, or the lack of them: `KIWI_BACKUP_KEY`. */
export function keyError(path: string, what: string): StorageError {
  return new StorageError('KIWI_BACKUP_KEY', `The backup file ${path} ${what}.`, {
    details: { path },
  });
}
