import { fdatasync, writeSync } from 'node:fs';
import { open, readdir, rename, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { createDirectory, privateFileMode, readFully, syncDirectory } from '@kiwi/kernel/files';
import type { SegmentDisk, SegmentFile } from './segment-disk.ts';

/** A write only copies to the cache of the system. One that takes this long waits for the disk… */
const blockedMs = 100;
/** …and those of the following time use the thread pool, so that the node goes on working. */
const cautionMs = 10_000;

/** A directory of the file system. */
export class NodeSegmentDisk implements SegmentDisk {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  makeDirectory(): Promise<void> {
    return createDirectory(this.#directory);
  }

  list(): Promise<readonly string[]> {
    return readdir(this.#directory);
  }

  async create(name: string): Promise<SegmentFile> {
    return new NodeSegmentFile(await open(this.#path(name), 'w+', privateFileMode));
  }

  async open(name: string): Promise<SegmentFile> {
    return new NodeSegmentFile(await open(this.#path(name), 'r+'));
  }

  rename(from: string, to: string): Promise<void> {
    return rename(this.#path(from), this.#path(to));
  }

  remove(name: string): Promise<void> {
    return unlink(this.#path(name));
  }

  syncNames(): Promise<void> {
    return syncDirectory(this.#directory);
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}

class NodeSegmentFile implements SegmentFile {
  readonly #handle: FileHandle;
  #blockedAtMs: number | null = null;
  #syncs = 0;
  #afterSyncs: (() => void) | null = null;
  #closed: Promise<void> | null = null;

  constructor(handle: FileHandle) {
    this.#handle = handle;
  }

  get isBlocking(): boolean {
    return this.#blockedAtMs !== null && performance.now() - this.#blockedAtMs < cautionMs;
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return readFully(this.#handle, target, position);
  }

  async write(bytes: Uint8Array, position: number): Promise<void> {
    let written = 0;
    while (written < bytes.length) {
      const rest = bytes.length - written;
      const { bytesWritten } = await this.#handle.write(bytes, written, rest, position + written);
      written += bytesWritten;
    }
  }

  async writeParts(parts: readonly Uint8Array[], position: number): Promise<void> {
    const startedMs = performance.now();
    const { bytesWritten } = await this.#handle.writev(parts, position);
    if (this.isBlocking) this.#noteDuration(startedMs);
    const whole = parts.reduce((sum, { length }) => sum + length, 0);
    if (bytesWritten === whole) return;
    await this.write(Buffer.concat(parts).subarray(bytesWritten), position + bytesWritten);
  }

  writeNow(bytes: Uint8Array, position: number): void {
    const startedMs = performance.now();
    let written = 0;
    while (written < bytes.length) {
      const rest = bytes.length - written;
      written += writeSync(this.#handle.fd, bytes, written, rest, position + written);
    }
    this.#noteDuration(startedMs);
  }

  /**
   * Uses `fdatasync`. If all bytes of the file were written before, there is no new length and no
   * new block to record.
   */
  sync(): Promise<void> {
    // `FileHandle.datasync` would allocate two typed arrays and several promises for each batch.
    return new Promise((resolve, reject) => {
      fdatasync(this.#handle.fd, (error) => {
        if (--this.#syncs === 0) this.#afterSyncs?.();
        if (error === null) resolve();
        else reject(error);
      });
      this.#syncs++;
    });
  }

  /** A sync that still waits for a thread must not meet another file under its descriptor. */
  close(): Promise<void> {
    return (this.#closed ??= new Promise((resolve) => {
      this.#afterSyncs = () => resolve(this.#handle.close());
      if (this.#syncs === 0) this.#afterSyncs();
    }));
  }

  #noteDuration(startedMs: number): void {
    const nowMs = performance.now();
    if (nowMs - startedMs >= blockedMs) this.#blockedAtMs = nowMs;
  }
}
