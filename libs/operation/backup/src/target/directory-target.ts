import { randomUUID } from 'node:crypto';
import { link, mkdir, open, opendir, rename, rm, rmdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { errorCode, messageOf, StorageError } from '@kiwi/kernel';
import { syncDirectory, withFile } from '@kiwi/kernel/files';
import { targetError } from '../errors.ts';
import type { BackupTarget, ListedFile, NameRange, WriteMode } from '../backup-target.ts';
import { namesIn, pathInTree, treeOf } from './directory-tree.ts';
import type { Scan } from './directory-tree.ts';
import { FileOperationQueue } from './file-operation-queue.ts';
import type { FileOperation } from './file-operation-queue.ts';

/** Added to the name of a file that is not complete. */
const unfinished = '.tmp';
/** The directory may also hold temporary files of other programs. */
const isUnfinished = /(?:\.json|\.gz|^[\da-f]{64})\.[\da-f-]+\.tmp$/;
/** Such a file is abandoned at this age. A younger one may be another member's. */
const abandonedMs = 3_600_000;
/** The entries of a directory that one operation reads. */
const scannedAtOnce = 512;
/** The files that one call moves into a tree. */
const movedMax = 10_000;

/** A backup in a directory, for example on a mounted volume. */
export class DirectoryTarget implements BackupTarget {
  readonly name: string;
  readonly #queue: FileOperationQueue;
  readonly #mayUseTrees: () => boolean;

  /**
   * @param timeoutMs for one operation; more for a large file
   * @param mayUseTrees whether to write into trees, which Kiwi 1.2 cannot read
   */
  constructor(directory: string, timeoutMs = 20_000, mayUseTrees = () => false) {
    this.#mayUseTrees = mayUseTrees;
    this.name = resolve(directory);
    this.#queue = new FileOperationQueue(timeoutMs);
  }

  read(path: string): Promise<Buffer | null> {
    return this.#run(`cannot be read (${path})`, async (allow) => {
      await using file = await this.#find(path, (place) => open(place, 'r'));
      if (file === null) return null;
      allow((await file.stat()).size);
      return await file.readFile();
    });
  }

  write(path: string, bytes: Uint8Array, mode: WriteMode = 'replace'): Promise<void> {
    return this.#run(`cannot be written (${path})`, async (allow) => {
      // A volume that is not mounted must not be replaced by a directory on the disk below it.
      await this.#checkIsThere();
      allow(bytes.length);
      const flat = join(this.name, path);
      const nested = this.#mayUseTrees() ? pathInTree(flat) : null;
      if (nested === null) return writeAtomically(flat, flat, bytes, mode);
      // In the root of the tree, `removeUnfinished` finds a temporary file without a search.
      await writeAtomically(nested, join(treeOf(dirname(flat)), basename(flat)), bytes, mode);
      await rm(flat, { force: true });
    });
  }

  list(folder: string): Promise<readonly string[]> {
    return namesIn(this.#scan, folder, { limit: Infinity }, 'first');
  }

  async page(folder: string, range: NameRange): Promise<readonly ListedFile[]> {
    return (await namesIn(this.#scan, folder, range, 'first')).map(listed);
  }

  async lastPage(folder: string, range: NameRange): Promise<readonly ListedFile[]> {
    return (await namesIn(this.#scan, folder, range, 'last')).map(listed);
  }

  has(path: string): Promise<boolean> {
    return this.#run(
      `cannot be read (${path})`,
      async () => (await this.#find(path, stat)) !== null,
    );
  }

  remove(path: string): Promise<void> {
    return this.#run(`cannot be cleaned up (${path})`, async () => {
      await rm(join(this.name, path), { force: true });
      const nested = pathInTree(path);
      if (nested === null) return;
      await rm(join(this.name, nested), { force: true });
      let parent = dirname(nested);
      while (parent.startsWith(treeOf(dirname(path))) && (await this.#removeIfEmpty(parent))) {
        parent = dirname(parent);
      }
    });
  }

  async removeUnfinished(folder: string): Promise<void> {
    const paths: string[] = [];
    for (const directory of folder === '' ? [folder] : [folder, treeOf(folder)]) {
      await this.#scan(directory, (name) => {
        if (name.endsWith(unfinished) && isUnfinished.test(name)) paths.push(join(directory, name));
        return paths.length < movedMax;
      });
    }
    for (const path of paths) {
      const found = await this.#run(`cannot be cleaned up (${path})`, () =>
        stat(join(this.name, path)).catch(nullIfMissing),
      );
      if (found !== null && Date.now() - found.mtimeMs >= abandonedMs) await this.remove(path);
    }
  }

  async reorganize(folder: string): Promise<boolean> {
    if (!this.#mayUseTrees()) return false;
    const moves: [from: string, to: string][] = [];
    await this.#scan(folder, (name) => {
      const from = join(this.name, folder, name);
      const to = pathInTree(from);
      return to === null || moves.push([from, to]) < movedMax;
    });
    for (const [from, to] of moves) {
      await this.#run(`cannot be reorganized (${folder})`, async () => {
        await createDirectory(dirname(to));
        await rename(from, to).catch(nullIfMissing);
      });
    }
    if (moves.length === movedMax) return true;
    // On many file systems, a directory that was large stays slow to read.
    await this.#run(`cannot be reorganized (${folder})`, () => this.#removeIfEmpty(folder));
    return false;
  }

  /** Tries a file's place in its folder, and then the one in the tree. */
  async #find<T>(path: string, use: (place: string) => Promise<T>): Promise<T | null> {
    const flat = join(this.name, path);
    const nested = pathInTree(flat);
    return (
      (await use(flat).catch(nullIfMissing)) ??
      (nested === null ? null : use(nested).catch(nullIfMissing))
    );
  }

  #removeIfEmpty(directory: string): Promise<boolean> {
    return rmdir(join(this.name, directory)).then(
      () => true,
      () => false,
    );
  }

  /** Other operations, and the node's clients, get their turn within a large directory. */
  readonly #scan: Scan = async (directory, visit) => {
    const what = `cannot be read (${directory})`;
    const entries = await this.#run(what, async () => {
      await this.#checkIsThere();
      return opendir(join(this.name, directory), { bufferSize: scannedAtOnce }).catch(
        nullIfMissing,
      );
    });
    if (entries === null) return;
    const readSome = async (): Promise<boolean> => {
      for (let count = 0; count < scannedAtOnce; count++) {
        const entry = await entries.read();
        if (entry === null || visit(entry.name, entry.isDirectory()) === false) return false;
      }
      return true;
    };
    try {
      while (await this.#run(what, readSome));
    } finally {
      // It waits for a read that hangs.
      entries.close().catch(() => undefined);
    }
  };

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

const listed = (name: string): ListedFile => ({ name, isArchived: false });

function nullIfMissing(error: unknown): null {
  if (errorCode(error) === 'ENOENT') return null;
  throw error;
}

/** Creates a directory with its parents, and makes their names durable. */
async function createDirectory(directory: string): Promise<void> {
  const first = await mkdir(directory, { recursive: true, mode: 0o700 });
  for (let made = directory; first !== undefined && made.length >= first.length;) {
    made = dirname(made);
    await syncDirectory(made).catch(ignoreUnsupportedSync);
  }
}

/** @param draft the beginning of the path of the temporary file */
async function writeAtomically(
  path: string,
  draft: string,
  bytes: Uint8Array,
  mode: WriteMode,
): Promise<void> {
  // Members in containers all have the same process id, so the name is random.
  const temporary = `${draft}.${randomUUID()}${unfinished}`;
  try {
    await createDirectory(dirname(path));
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
