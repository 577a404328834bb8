/**
 * The file operations that a log in segments needs, within one directory. The storage uses nothing
 * else, so tests can make any operation fail or lose its data. Errors have the `code` of the
 * operating system (`ENOSPC`, `EIO`), like those of Node.js.
 */
export interface SegmentDisk {
  /** Creates the directory and its parents if they do not exist. */
  makeDirectory(): Promise<void>;
  /** The names of the files. */
  list(): Promise<readonly string[]>;
  /** Creates an empty file. Replaces an existing one. */
  create(name: string): Promise<SegmentFile>;
  /** Fails with `ENOENT` when the file does not exist. */
  open(name: string): Promise<SegmentFile>;
  /** Atomic; durable only after `syncNames`. */
  rename(from: string, to: string): Promise<void>;
  remove(name: string): Promise<void>;
  /** Makes created, renamed and removed names durable. */
  syncNames(): Promise<void>;
}

export interface SegmentFile {
  /** Returns the size in bytes. */
  size(): Promise<number>;
  /**
   * Fills `target` from this position on. Resolves with the number of bytes read, which is lower
   * only at the end of the file.
   */
  read(target: Uint8Array, position: number): Promise<number>;
  /**
   * Passes all bytes to the operating system, or fails. After a failure, part of them may be
   * written.
   */
  write(bytes: Uint8Array, position: number): Promise<void>;
  /** As `write`, for several parts that are written consecutively. */
  writeParts(parts: readonly Uint8Array[], position: number): Promise<void>;
  /**
   * As `write`, but synchronously, for small writes that would take longer through the thread pool.
   */
  writeNow(bytes: Uint8Array, position: number): void;
  /** Whether `writeNow` has blocked recently, so that it should be avoided. */
  readonly isBlocking?: boolean;
  /**
   * Makes everything written so far durable. After a failure the file must not be used any more,
   * because lost data is not written again.
   */
  sync(): Promise<void>;
  close(): Promise<void>;
}
