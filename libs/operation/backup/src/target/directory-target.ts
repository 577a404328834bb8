import { randomUUID } from 'node:crypto';
import { link, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { errorCode, messageOf, StorageError } from '@kiwi/kernel';
import { syncDirectory, withFile } from '@kiwi/kernel/files';
import { targetError } from '../errors.ts';
import type { BackupTarget, WriteMode } from '../backup-target.ts';
import { FileOperationQueue } from './file-operation-queue.ts';
import type { FileOperation } from './file-operation-queue.ts';

/** Added to the name of a file that is not complete. */
const unfinished = '.tmp';
/** The directory may also hold temporary files of other programs. */
const isUnfinished = /(?:\.json|\.gz|^[\da-f]{64})\.[\da-f-]+\.tmp$/;
/** Such a file is abandoned at this age. A younger one may be another member's. */
const abandonedMs = 3_600_000;

/** A backup in a directory, for example on a mounted volume. */
export class DirectoryTarget implements BackupTarget {
  readonly name: string;
  readonly #queue: FileOperationQueue;

  /** @param timeoutMs for one operation; more for a large file */
  constructor(directory: string, timeoutMs = 20_000) {
    this.name = resolve(directory);
    this.#queue = new FileOperationQueue(timeoutMs);
  }

  read(path: string): Promise<Buffer | null> {
    return this.#run(`cannot be read (${path})`, async (allow) => {
      const file = await open(join(this.name, path), 'r').catch(nullIfMissing);
      if (file === null) return null;
      try {
        allow((await file.stat()).size);
        return await file.readFile();
      } finally {
        await file.close();
      }
    });
  }

  write(path: string, bytes: Uint8Array, mode: WriteMode = 'replace'): Promise<void> {
    return this.#run(`cannot be written (${path})`, async (allow) => {
      // A volume that is not mounted must not be replaced by a directory on the disk below it.
      await this.#checkIsThere();
      allow(bytes.length);
      await writeAtomically(join(this.name, path), bytes, mode);
    });
  }

  async list(folder: string): Promise<readonly string[]> {
    return (await this.#names(folder)).filter((name) => !name.endsWith(unfinished)).sort();
  }

  remove(path: string): Promise<void> {
    return this.#run(`cannot be cleaned up (${path})`, () =>
      rm(join(this.name, path), { force: true }),
    );
  }

  async removeUnfinished(folder: string): Promise<void> {
    for (const name of await this.#names(folder)) {
      if (!isUnfinished.test(name)) continue;
      const path = join(folder, name);
      const found = await this.#run(`cannot be cleaned up (${path})`, () =>
        stat(join(this.name, path)).catch(nullIfMissing),
      );
      if (found !== null && Date.now() - found.mtimeMs >= abandonedMs) await this.remove(path);
    }
  }

  #names(folder: string): Promise<string[]> {
    return this.#run(`cannot be read (${folder})`, async () => {
      await this.#checkIsThere();
      return (await readdir(join(this.name, folder)).catch(nullIfMissing)) ?? [];
    });
  }

  async #run<T>(what: string, operation: FileOperation<T>): Promise<T> {
    try {
      return await this.#queue.run(operation);
    } catch (error) {
      throw error instanceof StorageError ? error : this.#error(what, error);
    }
  }

  async #checkIsThere(): Promise<void> {
    const found = await stat(this.name).catch((error: unknown) => {
      const isAbsent = errorCode(error) === 'ENOENT';
      throw isAbsent
        ? targetError(this.name, 'cannot be used: there is no such directory. Create or mount it')
        : this.#error('cannot be used', error);
    });
    if (!found.isDirectory()) throw targetError(this.name, 'cannot be used: it is no directory');
  }

  #error(what: string, cause: unknown) {
    return targetError(this.name, `${what}: ${messageOf(cause)}`, cause);
  }
}

function nullIfMissing(error: unknown): null {
  if (errorCode(error) === 'ENOENT') return null;
  throw error;
}

async function writeAtomically(path: string, bytes: Uint8Array, mode: WriteMode): Promise<void> {
  // Members in containers all have the same process id, so the name is random.
  const temporary = `${path}.${randomUUID()}${unfinished}`;
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await withFile(open(temporary, 'wx', 0o600), async (file) => {
      await file.writeFile(bytes);
      await file.sync();
    });
    await (mode === 'replace' ? rename : renameUnlessPresent)(temporary, path);
    await syncDirectory(dirname(path)).catch(ignoreUnsupportedSync);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
}

async function renameUnlessPresent(from: string, to: string): Promise<void> {
  // Some file systems have no hard links.
  await link(from, to).catch((error: unknown) =>
    errorCode(error) === 'EEXIST' ? undefined : rename(from, to),
  );
  await rm(from, { force: true });
}

/** Some network file systems cannot sync a directory, and then make names durable themselves. */
function ignoreUnsupportedSync(error: NodeJS.ErrnoException): void {
  const { syscall, code = '' } = error;
  if (syscall !== 'fsync' || !['EINVAL', 'ENOTSUP', 'EPERM'].includes(code)) throw error;
}
