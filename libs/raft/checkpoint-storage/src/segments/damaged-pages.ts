import { StorageError } from '@kiwi/kernel';
import { livesAt } from './segment.ts';
import type { Segment } from './segment.ts';

/**
 * Keys of pages that a read error makes doubtful: all pages in the file it names, because damage to
 * one page may affect others. None if the error does not concern a file's content: the disk may
 * answer the next time.
 */
export function damagedPages(
  error: unknown,
  segments: readonly Segment[],
  checkpoint: number,
  pathOf: (segment: Segment) => string,
): readonly string[] {
  if (!(error instanceof StorageError) || !isDamage(error)) return [];
  const damaged = segments.find((segment) => pathOf(segment) === error.details.path);
  if (damaged === undefined) return [];
  return damaged.pages.filter((entry) => livesAt(entry, checkpoint)).map(({ key }) => key);
}

/** Whether the error concerns the content of a file. */
export function isDamage({ code, details }: StorageError): boolean {
  if (code === 'KIWI_CHECKPOINT_CORRUPT' || code === 'KIWI_STORAGE_FORMAT') return true;
  // A bad sector.
  return code === 'KIWI_STORAGE_READ_FAILED' && details.errno === 'EIO';
}
