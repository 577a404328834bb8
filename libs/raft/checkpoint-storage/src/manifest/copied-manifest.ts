import { corruptError } from '../errors.ts';
import { parseFileName } from '../files/file-names.ts';
import { ByteFeeder, UnreadableBytes } from '../format/byte-parser.ts';
import { defaultLimits } from '../limits.ts';
import { unreadable } from '../segments/page-scanner.ts';
import { parseManifest } from './manifest-format.ts';

/** Whether a file of a checkpoint is its manifest. */
export function isManifestName(name: string): boolean {
  return parseFileName(name)?.kind === 'manifest';
}

/**
 * Reads the meta from the copy of a manifest, without the other files.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, `KIWI_STORAGE_FORMAT`
 */
export function metaOfManifest(bytes: Uint8Array): Uint8Array {
  const path = 'manifest';
  const feeder = new ByteFeeder(parseManifest(defaultLimits));
  try {
    feeder.push(bytes);
  } catch (error) {
    throw error instanceof UnreadableBytes ? unreadable(path, error) : error;
  }
  if (feeder.result === null) throw corruptError(path, `it ends after ${bytes.length} bytes`);
  return feeder.result.value.meta;
}
