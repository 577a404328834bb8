import type { Logger } from '@kiwi/kernel';
import type { Disk } from '../disk/disk.ts';
import { memberDirectory, storedMemberIds } from './machine-file.ts';

/**
 * Deletes the data of a shard's members on this machine that came before the present one. Nothing
 * needs their space at once, so after a failure they stay until the next start.
 */
export async function deleteFormerMembers(
  dataDirectory: string,
  shard: number,
  present: number,
  disk: Disk,
  logger: Logger,
): Promise<void> {
  try {
    const ids = await storedMemberIds(dataDirectory, shard, disk);
    for (const member of ids.filter((id) => id < present)) {
      await disk.removeAll(memberDirectory(dataDirectory, shard, member));
      if (member > 0) logger.info('shard_data_deleted', { member });
    }
  } catch (error) {
    logger.warn('shard_data_not_deleted', { error });
  }
}
