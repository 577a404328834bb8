import { stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { KiwiError, messageOf, StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { makePrivate } from '@kiwi/kernel/files';
import { syncDirectory } from '@kiwi/kernel/files';
import type { Level } from 'level';
import { lockDirectory, replaceLevelLock } from './directory-lock.ts';
import { checkFiles } from './files/check-files.ts';
import { openError } from './storage-errors.ts';

/** A LevelDB database with binary keys and values. */
export type LogDatabase = Level<Buffer, Buffer>;

export type LogOperation =
  | { readonly type: 'put'; readonly key: Buffer; readonly value: Buffer }
  | { readonly type: 'del'; readonly key: Buffer };

/** LevelDB's parameters. The README explains the defaults. */
export interface LogDatabaseTuning {
  readonly compression?: boolean;
  readonly writeBufferBytes?: number;
  readonly fileBytesMax?: number;
}

const mebibyte = 1024 * 1024;

/** LevelDB is native code that some platforms lack, so only a log on disk loads it. */
function loadLevel(): typeof Level {
  try {
    return (createRequire(import.meta.url)('level') as { Level: typeof Level }).Level;
  } catch (cause) {
    throw new StorageError(
      'KIWI_PLATFORM_UNSUPPORTED',
      'A data directory needs LevelDB, which cannot be loaded here. Use another system, such as ' +
        'Debian, or install a compiler and run "npm rebuild classic-level". ' +
        `The reason: ${messageOf(cause).split('\n')[0]}`,
      { cause },
    );
  }
}

/**
 * Creates the database object for a directory. It starts to open at once; await `open` for the
 * result.
 */
export function createLogDatabase(directory: string, tuning: LogDatabaseTuning = {}): LogDatabase {
  return new (loadLevel())<Buffer, Buffer>(directory, {
    keyEncoding: 'buffer',
    valueEncoding: 'buffer',
    compression: tuning.compression ?? false,
    writeBufferSize: tuning.writeBufferBytes ?? 4 * mebibyte,
    maxFileSize: tuning.fileBytesMax ?? 16 * mebibyte,
    cacheSize: 2 * mebibyte,
  });
}

/**
 * Rejects with the code `LEVEL_LOCKED` in its cause when another process has the directory open.
 * LevelDB takes its lock first. Because of the options, it then fails without changing anything:
 * the database must not exist, and must not be created.
 */
async function assertUnlocked(directory: string): Promise<void> {
  if (!(await isDirectory(directory))) return;
  const probe = new (loadLevel())(directory, { createIfMissing: false, errorIfExists: true });
  try {
    await probe.open();
  } catch (error) {
    if (isLocked(error)) throw error;
  } finally {
    await probe.close();
  }
}

function isLocked(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as { readonly code?: unknown; readonly cause?: unknown };
  return code === 'LEVEL_LOCKED' || (cause !== undefined && isLocked(cause));
}

async function isDirectory(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
}

/** Methods of LevelDB that are not part of the interface that `level` shares with browsers. */
interface RangeMaintenance {
  approximateSize(start: Buffer, end: Buffer): Promise<number>;
  compactRange(start: Buffer, end: Buffer): Promise<void>;
}

/** Size on disk of the range `[start, end)`, without data in the write buffer. */
export function bytesOnDisk(database: LogDatabase, start: Buffer, end: Buffer): Promise<number> {
  return maintenanceOf(database).approximateSize(start, end);
}

/** Rewrites the files of `[start, end]` without deleted and replaced data. */
export function reclaim(database: LogDatabase, start: Buffer, end: Buffer): Promise<void> {
  return maintenanceOf(database).compactRange(start, end);
}

function maintenanceOf(database: LogDatabase): RangeMaintenance {
  // In Node.js, `Level` is `ClassicLevel`, whose type `level` does not export.
  return database as unknown as RangeMaintenance;
}

/** Keys are compared as bytes. */
export interface KeyRange {
  readonly gt?: Buffer;
  readonly gte?: Buffer;
  readonly lt?: Buffer;
  readonly lte?: Buffer;
  readonly limit?: number;
  readonly reverse?: boolean;
}

/** The part of LevelDB that the records of a log need. */
export interface RecordDatabase {
  iterator(range: KeyRange): AsyncIterable<[Buffer, Buffer]>;
  keys(range: KeyRange): AsyncIterable<Buffer>;
  /** Writes everything or nothing. */
  batch(operations: LogOperation[], options: { readonly sync: boolean }): Promise<void>;
  close(): Promise<void>;
}

/**
 * Opens or creates the database in `directory` after checking its files. LevelDB itself would
 * continue with the readable part and delete the rest. The directory is locked until it closes.
 *
 * @throws StorageError `KIWI_STORAGE_LOCKED`, `KIWI_LOG_CORRUPT`, `KIWI_STORAGE_OPEN_FAILED`
 */
export async function openDatabase(
  directory: string,
  logger: Logger,
  tuning?: LogDatabaseTuning,
): Promise<LogDatabase> {
  const locks = [await lockDirectory(directory, logger)];
  const unlock = (): void => locks.forEach((lock) => lock.release());
  let database: LogDatabase | undefined;
  try {
    await assertUnlocked(directory);
    for (const end of await checkFiles(directory)) {
      logger.warn('log_torn_end_dropped', { directory, ...end });
    }
    // LevelDB's files follow the umask, so the directory must hide them. A mounted one may belong
    // to another user, who then decides.
    await makePrivate(directory).catch(() => undefined);
    database = createLogDatabase(directory, tuning);
    await database.open();
    locks.unshift(replaceLevelLock(directory, logger));
    // Apple's `fsync`, which LevelDB calls, leaves the data in the cache of the drive. Node.js
    // syncs with `F_FULLFSYNC`, which empties that cache.
    if (process.platform === 'darwin')
      await flushAfterSyncs(database, () => syncDirectory(directory));
    database.once('closed', unlock);
    return database;
  } catch (error) {
    await database?.close().catch(() => undefined);
    unlock();
    throw error instanceof KiwiError ? error : openError(directory, error);
  }
}

/** Flushes what the database has recovered, and lets each synced batch wait for a further flush. */
export async function flushAfterSyncs(
  database: Pick<RecordDatabase, 'batch'>,
  flush: () => Promise<void>,
): Promise<void> {
  const write = database.batch.bind(database);
  database.batch = async (operations, options) => {
    await write(operations, options);
    if (options.sync) await flush();
  };
  await flush();
}
