import { join } from 'node:path';
import type { Configuration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import type { DirectoryLock } from '@kiwi/log-storage';
import { allShards } from '@kiwi/sharding';
import { exists } from './disk/disk.ts';
import type { Disk } from './disk/disk.ts';
import { dataFiles } from './layout.ts';
import { memberDirectory, storedMemberIds } from './shards/machine-file.ts';

/**
 * Locks the data directory before anything in it is read or written. The lock of a log is not
 * enough: a node closes its log for a repair, and the supervisor of shards has none. Null for a
 * disk that nobody shares.
 *
 * @throws StorageError `KIWI_STORAGE_LOCKED`, `KIWI_STORAGE_OPEN_FAILED`
 */
export async function lockData(
  { dataDirectory, cluster }: Configuration,
  disk: Disk,
  logger: Logger,
): Promise<DirectoryLock | null> {
  if (disk.lock === undefined) return null;
  const lock = await disk.lock(dataDirectory, logger);
  try {
    // A supervisor of release 1.0 holds no lock, but its shards do.
    for (const shard of allShards(cluster.shards)) {
      for (const member of await storedMemberIds(dataDirectory, shard, disk)) {
        const log = join(memberDirectory(dataDirectory, shard, member), dataFiles.log);
        if (await exists(disk, log)) (await disk.lock(log, logger)).release();
      }
    }
    return lock;
  } catch (error) {
    lock.release();
    throw error;
  }
}
