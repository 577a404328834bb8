import { link, mkdtemp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { messageOf, operationError, release, StorageError } from '@kiwi/kernel';
import { realDisk } from './disk/real-disk.ts';
import { dataFiles, folderPrefixes } from './layout.ts';

/** The node may replace its checkpoint while the files are linked. */
const attemptsMax = 10;

/** A node's newest checkpoint, which stays readable while the node makes others. */
export interface CheckpointCopy {
  readonly checkpoint: CheckpointStorage;
  remove(): Promise<void>;
}

/**
 * Gives the files of a checkpoint second names. That takes no space, and the files never change, so
 * the node is not disturbed.
 *
 * @param target where to create the copy, on the same file system
 */
export async function copyCheckpoint(
  dataDirectory: string,
  target = dataDirectory,
): Promise<CheckpointCopy> {
  const source = join(dataDirectory, dataFiles.checkpoint);
  for (let attempt = 1; ; attempt++) {
    const directory = await mkdtemp(join(target, folderPrefixes.export));
    const remove = () => rm(directory, { recursive: true, force: true });
    try {
      await linkFiles(source, directory);
      const checkpoint = await CheckpointStorage.open({ directory, release });
      return {
        checkpoint,
        remove: async () => {
          await checkpoint.close();
          await remove();
        },
      };
    } catch (error) {
      await remove();
      const isReplaced =
        (error as NodeJS.ErrnoException).code === 'ENOENT' || error instanceof StorageError;
      if (isReplaced && attempt < attemptsMax) continue;
      throw operationError(
        `The checkpoint in ${source} cannot be read: ${messageOf(error)}`,
        error,
      );
    }
  }
}

/**
 * A node with its data on disk replaces some of its many files every few seconds. Each round links
 * only what is new, so that one soon fits between two checkpoints.
 */
async function linkFiles(source: string, directory: string): Promise<void> {
  const tried = new Set<string>();
  for (let round = 0; round < attemptsMax; round++) {
    // An unfinished manifest is still written to.
    const names = (await readdir(source)).filter(
      (name) => /^(?:segment-\d+\.seg|manifest-\d+)$/.test(name) && !tried.has(name),
    );
    if (round > 0 && !names.some((name) => name.startsWith('manifest'))) return;
    for (const name of names) {
      tried.add(name);
      await link(join(source, name), join(directory, name)).catch((error: unknown) => {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      });
    }
  }
}

/** Removes the copies that killed exports have left. They would keep old files on the disk. */
export async function removeCopies(dataDirectory: string, disk = realDisk): Promise<void> {
  for (const name of await disk.list(dataDirectory)) {
    if (!name.startsWith(folderPrefixes.export)) continue;
    // The export may have run as another user. Its folder must not keep the node from starting.
    await disk.removeAll(join(dataDirectory, name)).catch(() => undefined);
  }
}
