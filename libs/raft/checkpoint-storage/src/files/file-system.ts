/**
 * The file operations that checkpoints need. The storage relies on nothing else, so tests can make
 * any of them fail or lose data. Errors have the `code` of the operating system (`ENOSPC`, `EIO`),
 * as in Node.js.
 */
export interface FileSystem {
  /** Whether `node:fs` finds the same bytes under the same paths. */
  readonly isNative?: boolean;
  /** Creates the directory and its parents durably. An existing one is left as it is. */
  createDirectory(directory: string): Promise<void>;
  /** The names of the files in it. */
  list(directory: string): Promise<readonly string[]>;
  /** In bytes; null if the file does not exist. */
  size(path: string): Promise<number | null>;
  /** Creates an empty file. Fails with `EEXIST` if the name exists. */
  create(path: string): Promise<WritableFile>;
  /** Fails with `ENOENT` if the file does not exist. */
  open(path: string): Promise<ReadableFile>;
  /**
   * As `open`, but it blocks. Without it, `OpenPages.readSync` fails, and each other read of
   * `OpenPages` opens its file again.
   */
  openSync?(path: string): RandomAccessFile;
  /** Whether a small `readSync` now costs less than a `read`, and holds nobody up for long. */
  isQuick?(): boolean;
  /** Atomic; durable only after `syncDirectory`. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Makes created, renamed and removed names in the directory durable. */
  syncDirectory(directory: string): Promise<void>;
}

/** A file that grows at its end. */
export interface WritableFile {
  /** Writes everything or fails. After a failure, part of it may be there. */
  write(bytes: Uint8Array): Promise<void>;
  /**
   * Makes everything written so far durable. After a failure the file must be abandoned, because
   * lost data is not written again.
   */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface ReadableFile {
  /**
   * Fills `target` from this position on. Resolves with the number of bytes read, which is smaller
   * only at the end of the file.
   */
  read(target: Uint8Array, position: number): Promise<number>;
  close(): Promise<void>;
}

/** A file that can also be read in the middle of synchronous work. */
export interface RandomAccessFile {
  /** As in `ReadableFile`. Several reads may be in flight. */
  read(target: Uint8Array, position: number): Promise<number>;
  /** As `read`, but it blocks. */
  readSync(target: Uint8Array, position: number): number;
  /** The storage calls it once, when no read is in flight. */
  closeSync(): void;
}
