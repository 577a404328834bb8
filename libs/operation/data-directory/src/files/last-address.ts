import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * The address for peers that this node had in its last run, stored in a file next to the log. It
 * shows whether the node has moved.
 */
export class LastAddress {
  readonly #path: string;
  #address: string | null;

  private constructor(path: string, address: string | null) {
    this.#path = path;
    this.#address = address;
  }

  static async open(dataDirectory: string): Promise<LastAddress> {
    const path = join(dataDirectory, 'address');
    const address = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return null;
      throw error;
    });
    return new LastAddress(path, address?.trim() ?? null);
  }

  /** Null when it is not known. */
  get address(): string | null {
    return this.#address;
  }

  async note(address: string): Promise<void> {
    if (this.#address === address) return;
    await writeFile(`${this.#path}.tmp`, `${address}\n`);
    await rename(`${this.#path}.tmp`, this.#path);
    this.#address = address;
  }
}
