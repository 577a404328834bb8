import { open, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Small files that are read and written in one piece. */
export interface WholeFiles {
  /** Fails with `ENOENT` when the file does not exist. */
  readFile(path: string): Promise<Buffer>;
  /** Durable when it resolves. A crash leaves either the old or the new content. */
  replaceFile(path: string, content: Uint8Array): Promise<void>;
}

export const nodeWholeFiles: WholeFiles = {
  readFile: (path) => readFile(path),
  async replaceFile(path, content) {
    const file = await open(`${path}.tmp`, 'w');
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(`${path}.tmp`, path);
    const parent = await open(dirname(path), 'r');
    try {
      await parent.sync();
    } finally {
      await parent.close();
    }
  },
};
