import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { ZlibOptions } from 'node:zlib';
import type { BackupKeys } from './backup-keys.ts';

/** `readable` leaves out the files that a store has moved to an archive. */
export type Listing = 'all' | 'readable';

/**
 * `unless-present` leaves a file that exists as it is, if the target can do that in one step. The
 * caller reads the file to learn whose it is.
 */
export type WriteMode = 'replace' | 'unless-present';

/** The names between two others, which are both left out. */
export interface NameRange {
  readonly after?: string | undefined;
  readonly before?: string | undefined;
  /** The most files to return. */
  readonly limit: number;
}

export interface ListedFile {
  readonly name: string;
  /** Whether a store has moved it to an archive, so that it cannot be read at once. */
  readonly isArchived: boolean;
}

/**
 * A place for backups: named files in folders. Nothing here interprets them. All errors are
 * `StorageError`s with the code `KIWI_BACKUP_TARGET`.
 */
export interface BackupTarget {
  /** The name of the target in messages. It contains no credentials. */
  readonly name: string;
  /** A target in virtual time brings its own, because the default uses the thread pool. */
  readonly gzip?: Gzip | undefined;
  /** Whether a replaced file may go on taking space, as in a bucket with versioning. */
  readonly mayKeepVersions?: boolean | undefined;
  /** Only a target that encrypts its files has them. */
  readonly keys?: BackupKeys | undefined;
  /** Null when there is no such file. */
  read(path: string): Promise<Buffer | null>;
  /** Creates or replaces a file, completely or not at all. Resolves when it is durable. */
  write(path: string, bytes: Uint8Array, mode?: WriteMode): Promise<void>;
  /** The names of the files in a folder, in order. None if there is no such folder. */
  list(folder: string, listing?: Listing): Promise<readonly string[]>;
  /** The first files of a range, in order. Without it, each page costs a whole `list`. */
  readonly page?: Page | undefined;
  /** The last files of a range, in order. Without it, several pages are searched for them. */
  readonly lastPage?: Page | undefined;
  /** Whether a file can be read. Without it, a page tells. */
  readonly has?: ((path: string) => Promise<boolean>) | undefined;
  /** Moves some files to where pages find them faster. Resolves with whether more are left. */
  readonly reorganize?: ((folder: string) => Promise<boolean>) | undefined;
  /** Succeeds when there is no such file. */
  remove(path: string): Promise<void>;
  /** Removes what interrupted writes have left in a folder. */
  removeUnfinished(folder: string): Promise<void>;
}

/** A target that passes everything on to another one, with a prefix before each path. */
export function derivedTarget(target: BackupTarget, prefix = ''): BackupTarget {
  const page = target.page?.bind(target);
  const lastPage = target.lastPage?.bind(target);
  const has = target.has?.bind(target);
  const reorganize = target.reorganize?.bind(target);
  return {
    name: target.name,
    gzip: target.gzip,
    mayKeepVersions: target.mayKeepVersions,
    keys: target.keys,
    read: (path) => target.read(prefix + path),
    write: (path, bytes, mode) => target.write(prefix + path, bytes, mode),
    list: (path, listing) => target.list(prefix + path, listing),
    page: page && ((path, range) => page(prefix + path, range)),
    lastPage: lastPage && ((path, range) => lastPage(prefix + path, range)),
    has: has && ((path) => has(prefix + path)),
    reorganize: reorganize && ((path) => reorganize(prefix + path)),
    remove: (path) => target.remove(prefix + path),
    removeUnfinished: (path) => target.removeUnfinished(prefix + path),
  };
}

type Page = (folder: string, range: NameRange) => Promise<readonly ListedFile[]>;

/** Runs `gzip` and `gunzip` of `node:zlib`. */
export interface Gzip {
  compress(bytes: Buffer, options: ZlibOptions): Promise<Buffer>;
  decompress(bytes: Buffer, options: ZlibOptions): Promise<Buffer>;
}

export const gzipInThreadPool: Gzip = { compress: promisify(gzip), decompress: promisify(gunzip) };
