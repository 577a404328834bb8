import type { Configuration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import type { DirectoryLock } from '@kiwi/log-storage';
import type { Disk } from './disk/disk.ts';

/**
 * Locks the data directory before anything in it is read or written. The lock of a log is not
 * enough: a node closes its log for a repair, and the supervisor of shards has none. Null for a
 * disk that nobody shares.
 *
 * @throws StorageError `KIWI_STORAGE_LOCKED`, `KIWI_STORAGE_OPEN_FAILED`
 */
export async function lockData(
  { dataDirectory }: Configuration,
  disk: Disk,
  logger: Logger,
): Promise<DirectoryLock | null> {
  return (await disk.lock?.(dataDirectory, logger)) ?? null;
}
