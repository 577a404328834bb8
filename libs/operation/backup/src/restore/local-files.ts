import { mkdir, open } from 'node:fs/promises';

/** Where a restore puts the files of a checkpoint. */
export interface LocalFiles {
  /** Creates the directory and its parents. */
  createDirectory(directory: string): Promise<void>;
  /** Creates an empty file that grows at its end. It fails if the name exists. */
  create(path: string): Promise<{
    write(bytes: Uint8Array): Promise<void>;
    sync(): Promise<void>;
    close(): Promise<void>;
  }>;
}

/** The file system of this machine. Only the owner may read what it creates. */
export const privateFiles: LocalFiles = {
  async createDirectory(directory) {
    await mkdir(directory, { recursive: true, mode: 0o700 });
  },
  async create(path) {
    const file = await open(path, 'wx', 0o600);
    return {
      write: (bytes) => file.appendFile(bytes),
      sync: () => file.sync(),
      close: () => file.close(),
    };
  },
};
