import type { FileSystem } from '@kiwi/checkpoint-storage';
import type { Clock, Logger, ScratchFile } from '@kiwi/kernel';
import type { FileContent } from '@kiwi/kernel/files';
import type { DirectoryLock, LogEngine, NodeIdentityStore } from '@kiwi/log-storage';
import type { LogStorage } from '@kiwi/raft-core';

/**
 * Everything that a node does with files: the file system that its checkpoints use, whole small
 * files, and its log. Errors have the `code` of the operating system, such as `ENOENT`.
 */
export interface Disk extends FileSystem {
  readFile(path: string): Promise<Buffer>;
  /** Follows links. It fails with `ENOENT` if the path leads nowhere. */
  status(path: string): Promise<FileStatus>;
  /** Writes a file completely or not at all. It is durable when this resolves. */
  replaceFile(path: string, content: FileContent, options?: ReplaceOptions): Promise<void>;
  /** As `readFile`, for a command that must keep its place in a transaction. */
  readFileNow(path: string): Buffer;
  /** As `replaceFile`, for such a command. Several processes may replace the same file. */
  replaceFileNow(path: string, content: Uint8Array): void;
  /** Without it, changes wait for their checkpoint in memory, however many there are. */
  openScratch?(path: string): ScratchFile;
  /** Makes a file take so much space. Without it, a node keeps no reserve for a full disk. */
  resize?(path: string, bytes: number): Promise<void>;
  /** Removes a file, or a directory with its content. It succeeds if there is neither. */
  removeAll(path: string): Promise<void>;
  /** Takes the permissions for a directory from everybody but its owner. */
  makePrivate(directory: string): Promise<void>;
  /** The size of all files in a directory and below. One that disappears meanwhile counts as 0. */
  bytesIn(directory: string): Promise<number>;
  /** The space of the volume that holds the directory, or null if it is not known. */
  space(directory: string): DiskSpace | null;
  /** Creates a directory if necessary, and locks it. A disk that nobody shares needs no lock. */
  lock?(directory: string, logger: Logger): Promise<DirectoryLock>;
  /** The log in a directory, not yet opened. While it is open, nobody else can open it. */
  logStorage(options: LogOptions): Promise<NodeLog>;
}

interface FileStatus {
  readonly isFile: boolean;
  /** This text changes whenever the file does. */
  readonly version: string;
}

interface ReplaceOptions {
  /** The file is the operator's. It keeps its permissions, and several processes may replace it. */
  readonly isShared?: boolean;
}

/** As in `df`, space that is reserved for the system counts as neither. */
export interface DiskSpace {
  readonly bytes: number;
  readonly usedBytes: number;
}

export interface LogOptions {
  readonly directory: string;
  /** The engine for a new directory. An existing one keeps its own. */
  readonly engine: LogEngine;
  /** See `SpaceReserve.slackBytes`. Default: Infinity. */
  readonly slackBytes?: number;
  readonly logger: Logger;
  readonly wallClock: () => number;
}

/** A log that also stores which node it belongs to. */
export interface NodeLog extends LogStorage {
  readonly identity: Pick<
    NodeIdentityStore,
    'owner' | 'check' | 'claim' | 'directoryId' | 'bumpIncarnation'
  >;
}

/** Whether a file or directory has this path. */
export async function exists(disk: Pick<Disk, 'size'>, path: string): Promise<boolean> {
  return (await disk.size(path)) !== null;
}

/** Creates a directory that only its owner may read. One that exists may be mounted, and stays. */
export async function ensurePrivate(disk: Disk, directory: string): Promise<void> {
  if (!(await exists(disk, directory))) await createPrivate(disk, directory);
}

export async function createPrivate(disk: Disk, directory: string): Promise<void> {
  await disk.createDirectory(directory);
  await disk.makePrivate(directory);
}

/** The text of a file, or null if it does not exist. */
export async function readText(disk: Pick<Disk, 'readFile'>, path: string): Promise<string | null> {
  try {
    return (await disk.readFile(path)).toString('utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** The parts of the outside world that a data directory uses. */
export interface DataWorld {
  readonly disk: Disk;
  readonly clock: Clock;
}
