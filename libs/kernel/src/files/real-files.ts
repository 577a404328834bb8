import { chmod, mkdir, open, rename, rm, stat } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { completeFileHandles } from './file-handles.ts';
import { partsOf } from './memory-file-system.ts';
import type { FileContent } from './memory-file-system.ts';

/** Files hold data and password hashes, so only their owner may read them, whatever the umask. */
export const privateFileMode = 0o600;
const privateDirectoryMode = 0o700;

/** Replaces a file of this name, which would otherwise keep its mode and its readers. */
export async function createPrivateFile(path: string): Promise<FileHandle> {
  await rm(path, { force: true });
  return open(path, 'wx', privateFileMode);
}

/** Takes the permissions for a directory from everybody but its owner. */
export async function makePrivate(directory: string): Promise<void> {
  const { mode } = await stat(directory);
  if ((mode & 0o077) !== 0) await chmod(directory, privateDirectoryMode);
}

/** Closes the file after its use, however that ends. */
export async function withFile<T>(
  opening: Promise<FileHandle>,
  use: (file: FileHandle) => Promise<T>,
): Promise<T> {
  const file = await opening;
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/** Makes created, renamed and removed names in the directory durable. */
export async function syncDirectory(directory: string): Promise<void> {
  await completeFileHandles();
  return withFile(open(directory, 'r'), (file) => file.sync());
}

/**
 * Durable when it resolves. A crash leaves either the old or the new content. A file that
 * `isShared` may have several writers, and keeps its permissions. Any other becomes private.
 */
export async function replaceFile(
  path: string,
  content: FileContent,
  { isShared = false }: { readonly isShared?: boolean } = {},
): Promise<void> {
  // With one writer the name is fixed, so that the next attempt replaces what a crash has left.
  const temporary = isShared ? `${path}.${process.pid}.tmp` : `${path}.tmp`;
  const mode = isShared ? (await stat(path)).mode & 0o777 : privateFileMode;
  try {
    await withFile(open(temporary, 'w', mode), async (file) => {
      // The umask may have removed permissions.
      if (isShared) await file.chmod(mode);
      for (const part of partsOf(content)) await file.writeFile(part);
      await file.sync();
    });
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
  await syncDirectory(dirname(path));
}

/** Creates the directory and its parents, private and durable. An existing one stays as it is. */
export async function createDirectory(directory: string): Promise<void> {
  await completeFileHandles();
  const first = await mkdir(directory, { recursive: true, mode: privateDirectoryMode });
  if (first === undefined) return;
  const firstBytes = resolve(first).length;
  // A new directory is a new name in its parent, which must be synced too.
  for (let made = resolve(directory); made.length >= firstBytes; made = dirname(made)) {
    await syncDirectory(dirname(made));
  }
}

/** Fills `target`, and resolves with fewer bytes only at the end of the file. */
export async function readFully(
  file: FileHandle,
  target: Uint8Array,
  position: number,
): Promise<number> {
  let filled = 0;
  while (filled < target.length) {
    const { bytesRead } = await file.read(
      target,
      filled,
      target.length - filled,
      position + filled,
    );
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return filled;
}
