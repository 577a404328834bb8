import { join, resolve } from 'node:path';
import {
  awaitNewPassword,
  ClusterIdFile,
  createPrivate,
  dataFiles,
  ensurePrivate,
  markNewDirectory,
  successorId,
} from '@kiwi/data-directory';
import { KiwiError, messageOf, operationError, randomUuid, silentLogger } from '@kiwi/kernel';
import { foundFromSnapshot } from '@kiwi/raft-core';
import type { SnapshotMeta } from '@kiwi/raft-core';
import type { RestoreWorld } from './restore-world.ts';

/** The directory is of no use before the last of these is in place. */
const content = [
  dataFiles.olderPeers,
  dataFiles.configuredPassword,
  dataFiles.extraPorts,
  dataFiles.clusterId,
  dataFiles.checkpoint,
  dataFiles.log,
] as const;

/** The data directory of a new cluster. */
export class NewDataDirectory {
  readonly path: string;
  readonly clusterId: string;
  /** Everything in it is removed in the end. */
  readonly unfinished: string;
  readonly #world: RestoreWorld;

  private constructor(path: string, world: RestoreWorld, superseded: string | undefined) {
    this.#world = world;
    const id = randomUuid(world.random);
    this.clusterId = superseded === undefined ? id : successorId(superseded, id);
    this.path = path;
    this.unfinished = join(path, dataFiles.restoring);
  }

  /**
   * @param superseded the id of the Raft group from which the new one takes over
   * @throws KiwiError when there is something already
   */
  static async create(directory: string, world: RestoreWorld, superseded?: string) {
    const created = new NewDataDirectory(resolve(directory), world, superseded);
    const { disk } = world;
    const { path } = created;
    try {
      // A directory that was mounted may belong to another user.
      await ensurePrivate(disk, path);
      const names = (await disk.list(path)).filter(
        (name) => !['lost+found', dataFiles.restoring].includes(name),
      );
      if (names.length > 0) {
        throw operationError(`${path} is not empty. Restore into a new directory.`);
      }
      await created.abandon();
      await createPrivate(disk, created.unfinished);
    } catch (error) {
      if (error instanceof KiwiError) throw error;
      throw operationError(`${path} cannot be used: ${messageOf(error)}`, error);
    }
    return created;
  }

  /** Where the checkpoint of the backup belongs. */
  get checkpointDirectory(): string {
    return join(this.unfinished, dataFiles.checkpoint);
  }

  /** Call it when the checkpoint with this description is complete and closed. */
  async finish(snapshot: SnapshotMeta): Promise<void> {
    const { disk, clock } = this.#world;
    await disk.makePrivate(this.checkpointDirectory);
    const log = await disk.logStorage({
      directory: join(this.unfinished, dataFiles.log),
      engine: 'segments',
      logger: silentLogger,
      wallClock: clock.wallClock,
    });
    await foundFromSnapshot(log, snapshot);
    await (await ClusterIdFile.open(this.unfinished, disk)).note(this.clusterId);
    await awaitNewPassword(this.unfinished, disk);
    await markNewDirectory(this.unfinished, disk);
    await this.moveIntoPlace(content);
  }

  /** Makes these parts of `unfinished` the content of the directory, in this order. */
  async moveIntoPlace(names: readonly string[]): Promise<void> {
    const { disk } = this.#world;
    await disk.syncDirectory(this.unfinished);
    for (const name of names) await disk.rename(join(this.unfinished, name), join(this.path, name));
    await this.abandon();
    await disk.syncDirectory(this.path);
  }

  /** Removes what is not finished. */
  async abandon(): Promise<void> {
    await this.#world.disk.removeAll(this.unfinished);
  }
}
