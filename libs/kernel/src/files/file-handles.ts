import { fdatasync, fsync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { devNull } from 'node:os';
import { promisify } from 'node:util';

let completed: Promise<void> | undefined;

/**
 * Yarn's Plug'n'Play replaces `FileHandle` by a class whose `sync` and `datasync` only throw. This
 * gives that class working ones, and does nothing elsewhere. `createDirectory` and `syncDirectory`
 * call it themselves.
 */
export async function completeFileHandles(): Promise<void> {
  if ('pnp' in process.versions) await (completed ??= addSyncs());
}

async function addSyncs(): Promise<void> {
  const file = await open(devNull);
  Object.assign(Object.getPrototypeOf(file) as FileHandle, {
    sync(this: FileHandle) {
      return promisify(fsync)(this.fd);
    },
    datasync(this: FileHandle) {
      return promisify(fdatasync)(this.fd);
    },
  });
  await file.close();
}
