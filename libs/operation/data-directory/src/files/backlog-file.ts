import { join } from 'node:path';
import type { SavedBacklog } from '@kiwi/redis-server';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/**
 * The end of the stream to Redis replicas, written when the node stops. With it, they can continue
 * at this node after a restart. The first line has the id and the offset.
 */
export class BacklogFile {
  readonly #disk: Disk;
  readonly #path: string;

  constructor(dataDirectory: string, disk: Disk) {
    this.#disk = disk;
    this.#path = join(dataDirectory, dataFiles.backlog);
  }

  /** Null when there is none. Then replicas may need all data again, and nothing else is lost. */
  async load(): Promise<SavedBacklog | null> {
    const content = await this.#disk.readFile(this.#path).catch(() => null);
    const lineEnd = content?.indexOf('\n') ?? -1;
    if (content === null || lineEnd < 0) return null;
    const [id = '', start] = content.toString('latin1', 0, lineEnd).split(' ');
    return { id, start: Number(start), bytes: content.subarray(lineEnd + 1) };
  }

  save({ id, start, bytes }: SavedBacklog): Promise<void> {
    return this.#disk.replaceFile(this.#path, [`${id} ${start}\n`, bytes]);
  }
}
