import { basename, join } from 'node:path';
import { dataFiles, exists, folderPrefixes } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';

/** A folder that an operator has renamed does not match, and stays. */
const namePattern = new RegExp(`^${folderPrefixes.damaged}\\d{4}-[\\dT-]{18}Z$`);

/**
 * Moves the log and the checkpoint into a folder named after the time, and returns its path.
 * After a crash, the same call completes the move.
 */
export async function putAside(disk: Disk, dataDirectory: string, unixMs: number): Promise<string> {
  const time = new Date(unixMs).toISOString().replaceAll(/[:.]/g, '-');
  const aside = join(dataDirectory, folderPrefixes.damaged + time);
  await disk.createDirectory(aside);
  for (const name of [dataFiles.log, dataFiles.checkpoint]) {
    await disk
      .rename(join(dataDirectory, name), join(aside, name))
      .catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOENT') throw error;
      });
  }
  await disk.syncDirectory(aside);
  await disk.syncDirectory(dataDirectory);
  return aside;
}

/** Corrupt or diverged files are evidence of a fault. An old copy has nothing that others lack. */
export function markAsOldCopy(disk: Disk, folder: string): Promise<void> {
  return disk.replaceFile(join(folder, dataFiles.oldCopy), 'an old copy of this directory\n');
}

/** Whether the folder may be deleted to make room. */
export async function isObsolete(disk: Disk, folder: string): Promise<boolean> {
  return namePattern.test(basename(folder)) && exists(disk, join(folder, dataFiles.obsolete));
}

/**
 * Deletes the folders of earlier rebuilds. Call it when one is complete: until then, any of them
 * may be needed if the other members fail. The newest stays as evidence, or if it is an old copy,
 * until space is short.
 */
export async function pruneDamagedFolders(
  disk: Disk,
  dataDirectory: string,
  logger: Logger,
): Promise<void> {
  const names = (await disk.list(dataDirectory)).filter((name) => namePattern.test(name));
  const newest = names.sort().pop();
  for (const name of names) {
    await disk.removeAll(join(dataDirectory, name));
    logger.info('damaged_data_deleted', { path: join(dataDirectory, name) });
  }
  if (newest === undefined) return;
  const folder = join(dataDirectory, newest);
  const mark = join(folder, dataFiles.oldCopy);
  if (await exists(disk, mark)) await disk.rename(mark, join(folder, dataFiles.obsolete));
}
