import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { ClusterIdFile, dataFiles, markProtected, realDisk } from '@kiwi/data-directory';
import { KiwiError, operationError } from '@kiwi/kernel';
import { SegmentLogStorage } from '@kiwi/log-storage';
import type { SnapshotMeta } from '@kiwi/raft-core';

/** Where the content is prepared, in the directory itself because that may be a mounted volume. */
const unfinished = 'restoring';
/** The directory is of no use before the last of these is in place. */
const content = [
  dataFiles.protected,
  dataFiles.clusterId,
  dataFiles.checkpoint,
  dataFiles.log,
] as const;

/** The data directory of a new cluster. */
export class NewDataDirectory {
  readonly path: string;
  readonly clusterId = randomUUID();
  /** Everything in it is removed in the end. */
  readonly unfinished: string;

  private constructor(path: string) {
    this.path = path;
    this.unfinished = join(path, unfinished);
  }

  /** @throws KiwiError when there is something already */
  static async create(directory: string): Promise<NewDataDirectory> {
    const created = new NewDataDirectory(resolve(directory));
    const { path } = created;
    try {
      await mkdir(path, { recursive: true, mode: 0o700 });
      const names = (await readdir(path)).filter(
        (name) => !['lost+found', unfinished].includes(name),
      );
      if (names.length > 0) {
        throw operationError(`${path} is not empty. Restore into a new directory.`);
      }
      await created.abandon();
      await mkdir(created.unfinished, { mode: 0o700 });
    } catch (error) {
      if (error instanceof KiwiError) throw error;
      throw operationError(`${path} cannot be used: ${(error as Error).message}`, error);
    }
    return created;
  }

  /** Where the checkpoint of the backup belongs. */
  get checkpointDirectory(): string {
    return join(this.unfinished, dataFiles.checkpoint);
  }

  /** Call it when the checkpoint with this description is complete and closed. */
  async finish(snapshot: SnapshotMeta): Promise<void> {
    const log = new SegmentLogStorage({ directory: join(this.unfinished, dataFiles.log) });
    await log.open();
    try {
      const { index, term } = snapshot;
      await log.write({
        hardState: { term, votedFor: null, commitIndex: index },
        reset: snapshot,
        truncateFrom: null,
        entries: [],
      });
    } finally {
      await log.close();
    }
    await (await ClusterIdFile.open(this.unfinished)).note(this.clusterId);
    await markProtected(this.unfinished);
    await this.moveIntoPlace(content);
  }

  /** Makes these parts of `unfinished` the content of the directory, in this order. */
  async moveIntoPlace(names: readonly string[]): Promise<void> {
    await realDisk.syncDirectory(this.unfinished);
    for (const name of names) await rename(join(this.unfinished, name), join(this.path, name));
    await this.abandon();
    await realDisk.syncDirectory(this.path);
  }

  /** Removes what is not finished. */
  async abandon(): Promise<void> {
    await rm(this.unfinished, { recursive: true, force: true });
  }
}
