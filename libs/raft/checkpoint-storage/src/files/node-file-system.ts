import { closeSync, openSync, read, readSync } from 'node:fs';
import { mkdir, open, readdir, rename, stat, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { FileSystem, RandomAccessFile, ReadableFile, WritableFile } from './file-system.ts';
import { QuickReads } from './quick-reads.ts';

/** The file system of the machine. */
export const nodeFileSystem: FileSystem = {
  createDirectory: async (directory) => {
    const first = await mkdir(directory, { recursive: true });
    if (first === undefined) return;
    const firstBytes = resolve(first).length;
    // A new directory is a new name in its parent, which must be synced too.
    for (let made = resolve(directory); made.length >= firstBytes; made = dirname(made)) {
      await syncDirectory(dirname(made));
    }
  },
  list: (directory) => readdir(directory),
  size: async (path) => {
    try {
      return (await stat(path)).size;
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return null;
      throw error;
    }
  },
  create: async (path) => new NodeWritableFile(await open(path, 'wx')),
  open: async (path) => new NodeReadableFile(await open(path, 'r')),
  openSync: (path) => new NodeRandomAccessFile(openSync(path, 'r')),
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
async function removeInSteps(path: string): Promise<void> {
  const handle = await open(path, 'r+');
  try {
    // First, so that nobody can link the file after its names were counted.
    await unlink(path);
    const { size, nlink } = await handle.stat();
    // Whoever has another name for the file still needs its content.
    if (nlink > 0) return;
    for (let left = size - shrinkBytes; left > 0; left -= shrinkBytes) {
      await handle.truncate(left);
      await pause(shrinkPauseMs);
    }
  } finally {
    await handle.close();
  }
}

/** Returns the code of an error of the operating system: `ENOENT`, `ENOSPC`. */
export function errorCode(error: unknown): string | null {
  const code = (error as { readonly code?: unknown } | null)?.code;
  return typeof code === 'string' ? code : null;
}

async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

class NodeWritableFile implements WritableFile {
  readonly #handle: FileHandle;

  constructor(handle: FileHandle) {
    this.#handle = handle;
  }

  async write(bytes: Uint8Array): Promise<void> {
    let written = 0;
    while (written < bytes.length) {
      written += (await this.#handle.write(bytes, written)).bytesWritten;
    }
  }

  /** `fdatasync` also writes the new length. It only skips the timestamps. */
  sync(): Promise<void> {
    return this.#handle.datasync();
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
}

class NodeReadableFile implements ReadableFile {
  readonly #handle: FileHandle;

  constructor(handle: FileHandle) {
    this.#handle = handle;
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    let filled = 0;
    while (filled < target.length) {
      const rest = target.length - filled;
      const { bytesRead } = await this.#handle.read(target, filled, rest, position + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return filled;
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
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
      const quick = quickReads.attempt(target.length, () => this.readSync(target, position));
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
