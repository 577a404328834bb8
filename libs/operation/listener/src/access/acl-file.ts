import type { Disk } from '@kiwi/data-directory';
import type { UserFile } from '@kiwi/redis-server';

/**
 * The ACL file of this node, or the record of its configured users. Its texts are byte strings
 * (latin1). It is small and rarely used, so it is read and written synchronously. ACL LOAD and ACL
 * SAVE thus keep their order in a transaction.
 */
export class AclFile implements UserFile {
  readonly #disk: Disk;
  readonly #path: string;

  constructor(disk: Disk, path: string) {
    this.#disk = disk;
    this.#path = path;
  }

  read(): string {
    return this.#disk.readFileNow(this.#path).toString('latin1');
  }

  write(text: string): void {
    this.#disk.replaceFileNow(this.#path, Buffer.from(text, 'latin1'));
  }
}
