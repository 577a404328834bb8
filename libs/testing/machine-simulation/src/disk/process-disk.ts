import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import type { RandomAccessFile, ReadableFile, WritableFile } from '@kiwi/checkpoint-storage';
import { partsOf } from '@kiwi/data-directory';
import type {
  Disk,
  DiskSpace,
  FileContent,
  FileStatus,
  LogOptions,
  NodeLog,
} from '@kiwi/data-directory';
import { Folder } from './file-tree.ts';
import type { FileTree } from './file-tree.ts';
import { segmentLogOn } from './segment-log.ts';
import type { SystemCalls } from './system-calls.ts';
import { systemError } from './system-error.ts';

/** The simulated disk as one process sees it. */
export class ProcessDisk implements Disk {
  readonly #calls: SystemCalls;

  constructor(calls: SystemCalls) {
    this.#calls = calls;
  }

  get #tree(): FileTree {
    return this.#calls.device.tree;
  }

  createDirectory(directory: string): Promise<void> {
    return this.#calls.run('create', directory, () => this.#tree.createFolder(directory));
  }

  list(directory: string): Promise<readonly string[]> {
    return this.#calls.run('read', directory, () =>
      [...this.#tree.folder(directory).entries.keys()].sort(),
    );
  }

  size(path: string): Promise<number | null> {
    return this.#calls.run('read', path, () => {
      const found = this.#tree.find(path);
      return found instanceof Folder ? 0 : (found?.size ?? null);
    });
  }

  create(path: string): Promise<WritableFile> {
    return this.#calls.run('create', path, () => {
      if (this.#tree.find(path) !== undefined) throw systemError('EEXIST', path);
      const file = this.#tree.createFile(path);
      const { write, sync, close } = this.#calls.handleOf(file, path);
      return { write: (bytes) => write(bytes, file.size), sync, close };
    });
  }

  open(path: string): Promise<ReadableFile> {
    return this.#calls.run('read', path, () => this.#calls.handleOf(this.#tree.file(path), path));
  }

  openSync(path: string): RandomAccessFile {
    const calls = this.#calls;
    const file = calls.runNow('read', path, () => this.#tree.file(path));
    return {
      read: (target, position) => calls.run('read', path, () => file.read(target, position)),
      readSync: (target, position) => calls.runNow('read', path, () => file.read(target, position)),
      closeSync: () => undefined,
    };
  }

  rename(from: string, to: string): Promise<void> {
    return this.#calls.run('rename', from, () => this.#tree.rename(from, to));
  }

  remove(path: string): Promise<void> {
    return this.#calls.run('remove', path, () => {
      this.#tree.file(path);
      this.#tree.remove(path);
    });
  }

  removeAll(path: string): Promise<void> {
    return this.#calls.run('remove', path, () => this.#tree.remove(path));
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#calls.run('sync-directory', directory, () => this.#tree.sync(directory));
  }

  makePrivate(directory: string): Promise<void> {
    return this.#calls.run('read', directory, () => void this.#tree.folder(directory));
  }

  readFile(path: string): Promise<Buffer> {
    return this.#calls.run('read', path, () => this.#tree.file(path).content());
  }

  readFileNow(path: string): Buffer {
    return this.#calls.runNow('read', path, () => this.#tree.file(path).content());
  }

  status(path: string): Promise<FileStatus> {
    return this.#calls.run('read', path, () =>
      this.#tree.find(path) instanceof Folder
        ? { isFile: false, version: '' }
        : { isFile: true, version: String(crc32(this.#tree.file(path).content())) },
    );
  }

  /** A crash between the two steps leaves a file that a later power loss may take back. */
  async replaceFile(path: string, content: FileContent): Promise<void> {
    await this.#calls.run('sync', path, () => this.#put(path, Buffer.concat(partsOf(content))));
    await this.syncDirectory(dirname(path));
  }

  replaceFileNow(path: string, content: Uint8Array): void {
    this.#calls.runNow('sync', path, () => this.#put(path, content));
    this.#calls.runNow('sync-directory', dirname(path), () => this.#tree.sync(dirname(path)));
  }

  bytesIn(directory: string): Promise<number> {
    return Promise.resolve(this.#tree.bytesIn(directory));
  }

  space(): DiskSpace {
    return this.#calls.device.space;
  }

  logStorage(options: LogOptions): Promise<NodeLog> {
    return Promise.resolve(segmentLogOn(this, this.#calls, options));
  }

  #put(path: string, content: Uint8Array): void {
    if (content.length > this.#calls.device.freeBytes) throw systemError('ENOSPC', path);
    const file = this.#tree.createFile(path);
    file.write(content, 0);
    file.beginSync()();
  }
}
