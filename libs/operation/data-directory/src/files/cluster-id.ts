import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from './replace-file.ts';

/**
 * The id of the cluster that this node belongs to, in a file beside the log. The log has it too,
 * but is read only after the node has talked to the others.
 */
export class ClusterIdFile {
  readonly #path: string;
  #id: string;
  #writing: Promise<void> = Promise.resolve();

  private constructor(path: string, id: string) {
    this.#path = path;
    this.#id = id;
  }

  static async open(dataDirectory: string): Promise<ClusterIdFile> {
    const path = join(dataDirectory, 'cluster-id');
    const text = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return '';
      throw error;
    });
    return new ClusterIdFile(path, text.trim());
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
        .then(() => replaceFile(this.#path, `${id}\n`));
    }
    return this.#writing;
  }
}
