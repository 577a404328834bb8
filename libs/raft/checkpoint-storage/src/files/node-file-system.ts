import { closeSync, openSync, read, readSync } from 'node:fs';
import { open, readdir, rename, stat, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { errorCode } from '@kiwi/kernel';
import {
  createDirectory,
  privateFileMode,
  readFully,
  syncDirectory,
  withFile,
} from '@kiwi/kernel/files';
import type { FileSystem, RandomAccessFile, WritableFile } from './file-system.ts';
import { QuickReads } from './quick-reads.ts';

/** The file system of the machine. */
export const nodeFileSystem: FileSystem = {
  isNative: true,
  createDirectory,
  list: (directory) => readdir(directory),
  size: async (path) => {
    try {
      return (await stat(path)).size;
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return null;
      throw error;
    }
  },
  create: async (path) => writableFile(await open(path, 'wx', privateFileMode)),
  open: async (path) => {
    const file = await open(path, 'r');
    return {
      read: (target, position) => readFully(file, target, position),
      close: () => file.close(),
    };
  },
  openSync: (path) => new NodeRandomAccessFile(openSync(path, 'r')),
  isQuick: () => quickReads.isAllowed,
  rename: (from, to) => rename(from, to),
  remove: removeInSteps,
  syncDirectory,
};

/** A file is truncated in steps of this size, with a pause for the disk after each. */
const shrinkBytes = 8 * 1024 * 1024;
const shrinkPauseMs = 8;

/**
 * Removes a file step by step. A file system that reports unused blocks to the disk at once (ext4
 * mounted with `discard`) keeps the disk busy for 20 to 30 ms per 100 MB, and every `fdatasync`
 * waits.
 */
function removeInSteps(path: string): Promise<void> {
  return withFile(open(path, 'r+'), async (handle) => {
    // First, so that nobody can link the file after its names were counted.
    await unlink(path);
    const { size, nlink } = await handle.stat();
    // Whoever has another name for the file still needs its content.
    if (nlink > 0) return;
    for (let left = size - shrinkBytes; left > 0; left -= shrinkBytes) {
      await handle.truncate(left);
      await pause(shrinkPauseMs);
    }
  });
}

function writableFile(file: FileHandle): WritableFile {
  return {
    async write(bytes) {
      let written = 0;
      while (written < bytes.length) written += (await file.write(bytes, written)).bytesWritten;
    },
    // `fdatasync` also writes the new length. It only skips the timestamps.
    sync: () => file.datasync(),
    close: () => file.close(),
  };
}

/** All files share it, as they share the event loop. */
const quickReads = new QuickReads(() => performance.now(), setImmediate);

class NodeRandomAccessFile implements RandomAccessFile {
  readonly #descriptor: number;

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const quick = quickReads.attempt(target.length, () => this.#fill(target, position));
      if (quick !== null) return resolve(quick);
      const readFrom = (filled: number): void => {
        const rest = target.length - filled;
        read(this.#descriptor, target, filled, rest, position + filled, (error, bytes) => {
          if (error !== null) reject(error);
          else if (bytes === 0 || bytes === rest) resolve(filled + bytes);
          else readFrom(filled + bytes);
        });
      };
      readFrom(0);
    });
  }

  readSync(target: Uint8Array, position: number): number {
    return quickReads.run(() => this.#fill(target, position));
  }

  #fill(target: Uint8Array, position: number): number {
    let filled = 0;
    while (filled < target.length) {
      const rest = target.length - filled;
      const bytes = readSync(this.#descriptor, target, filled, rest, position + filled);
      if (bytes === 0) break;
      filled += bytes;
    }
    return filled;
  }

  closeSync(): void {
    closeSync(this.#descriptor);
  }
}
