import { join } from 'node:path';
import { readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { dataFiles } from '../layout.ts';

/**
 * The address for peers that this node had in its last incarnation, stored in a file next to the
 * log. It shows whether the node has moved.
 */
export class LastAddress {
  readonly #disk: Disk;
  readonly #path: string;
  #address: string | null;

  private constructor(disk: Disk, path: string, address: string | null) {
    this.#disk = disk;
    this.#path = path;
    this.#address = address;
  }

  static async open(dataDirectory: string, disk = realDisk): Promise<LastAddress> {
    const path = join(dataDirectory, dataFiles.address);
    const address = await readText(disk, path);
    return new LastAddress(disk, path, address?.trim() ?? null);
  }

  /** Null when it is not known. */
  get address(): string | null {
    return this.#address;
  }

  async note(address: string): Promise<void> {
    if (this.#address === address) return;
    await this.#disk.replaceFile(this.#path, `${address}\n`);
    this.#address = address;
  }
}
