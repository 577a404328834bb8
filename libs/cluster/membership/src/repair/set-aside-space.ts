import { join } from 'node:path';
import { folderPrefixes } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import type { Clock, Logger } from '@kiwi/kernel';
import { isObsolete } from './damaged-folders.ts';

/** A search measures every file of the folders, so it must not run at each look at the disk. */
const searchEveryMs = 2_000;

interface KeptFolder {
  readonly path: string;
  readonly bytes: number;
}

interface SetAsideWorld {
  readonly disk: Disk;
  readonly clock: Pick<Clock, 'now'>;
}

/**
 * Frees the space of set-aside folders that nobody needs, and names the others. All shards of a
 * machine share one volume, so it covers the folders of all of them.
 */
export class SetAsideSpace {
  readonly #machineDirectory: string;
  readonly #world: SetAsideWorld;
  readonly #logger: Logger;
  #kept: readonly KeptFolder[] = [];
  #search: Promise<void> = Promise.resolve();
  #nextSearchMs = -Infinity;

  constructor(machineDirectory: string, world: SetAsideWorld, logger: Logger) {
    this.#machineDirectory = machineDirectory;
    this.#world = world;
    this.#logger = logger;
  }

  /** Adds the folders that the last search has kept to the reason for a lack of space. */
  explain(shortage: string): string {
    if (this.#kept.length === 0) return shortage;
    const folders = this.#kept.map(({ path, bytes }) => `${bytes} bytes in ${path}`);
    return `${shortage}; set-aside files take ${folders.join(' and ')}`;
  }

  /** Call it for as long as space is short. */
  reclaim(): void {
    const { clock } = this.#world;
    if (clock.now() < this.#nextSearchMs) return;
    this.#nextSearchMs = Infinity;
    this.#search = this.#deleteOrMeasure()
      // Another shard may have deleted a folder meanwhile, and the log reports a disk that fails.
      .catch(() => undefined)
      .then(() => void (this.#nextSearchMs = clock.now() + searchEveryMs));
  }

  /** Resolves when no search is in progress. */
  settled(): Promise<void> {
    return this.#search;
  }

  async #deleteOrMeasure(): Promise<void> {
    const { disk } = this.#world;
    const kept: KeptFolder[] = [];
    for (const path of await this.#foldersIn(this.#machineDirectory)) {
      const isDeleted = (await isObsolete(disk, path)) && (await this.#delete(path));
      if (!isDeleted) kept.push({ path, bytes: await disk.bytesIn(path) });
    }
    this.#kept = kept;
  }

  async #delete(path: string): Promise<boolean> {
    try {
      await this.#world.disk.removeAll(path);
      this.#logger.info('damaged_data_deleted', { path });
      return true;
    } catch (error) {
      this.#logger.warn('damaged_data_kept', { error });
      return false;
    }
  }

  async #foldersIn(directory: string): Promise<string[]> {
    const { damaged, shard, member } = folderPrefixes;
    const folders: string[] = [];
    const names = await this.#world.disk.list(directory).catch(() => []);
    for (const name of names.toSorted()) {
      const path = join(directory, name);
      if (name.startsWith(damaged)) folders.push(path);
      else if (name.startsWith(shard) || name.startsWith(member))
        folders.push(...(await this.#foldersIn(path)));
    }
    return folders;
  }
}
