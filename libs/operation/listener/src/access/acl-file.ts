import {
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { UserFile } from '@kiwi/redis-server';

/**
 * The ACL file of this node, or the record of its configured users. Its texts are byte strings
 * (latin1). It is small and rarely used, so it is read and written synchronously. ACL LOAD and ACL
 * SAVE thus keep their order in a transaction.
 */
export class AclFile implements UserFile {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  read(): string {
    return readFileSync(this.#path, 'latin1');
  }

  write(text: string): void {
    const temporary = `${this.#path}.${process.pid}.tmp`;
    try {
      // Only the owner may read password hashes.
      withFile(temporary, 'w', (file) => {
        writeFileSync(file, text, 'latin1');
        fsyncSync(file);
      });
      renameSync(temporary, this.#path);
    } catch (error) {
      rmSync(temporary, { force: true });
      throw error;
    }
    withFile(dirname(this.#path), 'r', fsyncSync);
  }
}

function withFile(path: string, flags: string, use: (file: number) => void): void {
  const file = openSync(path, flags, 0o600);
  try {
    use(file);
  } finally {
    closeSync(file);
  }
}
