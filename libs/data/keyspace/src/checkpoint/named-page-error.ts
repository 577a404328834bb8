import { StorageError } from '@kiwi/kernel';
import { MalformedPage, UnknownFormat } from './page-reader.ts';

/** Turns an error of a page reader into one that names the page. Returns other errors unchanged. */
export function namedPageError(what: string, error: unknown): unknown {
  const isOfAnotherRelease = error instanceof UnknownFormat;
  if (!(error instanceof MalformedPage) && !isOfAnotherRelease) return error;
  return new StorageError(
    isOfAnotherRelease ? 'KIWI_STORAGE_FORMAT' : 'KIWI_CHECKPOINT_MALFORMED',
    `The checkpoint cannot be read: ${what}: ${error.message}.`,
    { cause: error, details: { what } },
  );
}
