import { join } from 'node:path';
import { readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { dataFiles } from '../layout.ts';

/**
 * The id of the cluster that this node belongs to, in a file beside the log. The log has it too,
 * but is read only after the node has talked to the others.
 */
export class ClusterIdFile {
  readonly #disk: Disk;
  readonly #path: string;
  #id: string;
  #writing: Promise<void> = Promise.resolve();

  private constructor(disk: Disk, path: string, id: string) {
    this.#disk = disk;
    this.#path = path;
    this.#id = id;
  }

  static async open(dataDirectory: string, disk = realDisk): Promise<ClusterIdFile> {
    const path = join(dataDirectory, dataFiles.clusterId);
    const text = (await readText(disk, path)) ?? '';
    return new ClusterIdFile(disk, path, text.trim());
  }

  /** Empty when the node belongs to no cluster yet. */
  get id(): string {
    return this.#id;
  }

  /** Resolves when the id is on the disk. */
  note(id: string): Promise<void> {
    if (id !== this.#id) {
      this.#id = id;
      this.#writing = this.#writing
        .catch(() => undefined)
        .then(() => this.#disk.replaceFile(this.#path, `${id}\n`));
    }
    return this.#writing;
  }
}
