import { basename, dirname, resolve, sep } from 'node:path';
import { partsOf } from './disk.ts';
import type { Disk, FileContent, FileStatus, LogOptions, NodeLog } from './disk.ts';
import { MemoryFile } from './memory-file.ts';
import { MemoryLog } from './memory-log.ts';

class Folder extends Map<string, Folder | MemoryFile> {
  /** The log that uses this folder. It has no files. */
  log: MemoryLog | null = null;
}

/**
 * A disk that touches no file. Its content lasts as long as the object, so a node that starts again
 * with it finds everything that it has written. Several nodes can use it, each with its directory.
 */
export function memoryDisk(): Disk {
  return new MemoryDisk();
}

class MemoryDisk implements Disk {
  readonly #root = new Folder();

  async createDirectory(directory: string): Promise<void> {
    this.#createFolder(directory);
  }

  async list(directory: string): Promise<readonly string[]> {
    return [...this.#folder(directory).keys()];
  }

  async size(path: string): Promise<number | null> {
    const found = this.#find(path);
    return found instanceof Folder ? 0 : (found?.size ?? null);
  }

  async create(path: string): Promise<MemoryFile> {
    if (this.#find(path) !== undefined) throw systemError('EEXIST', path);
    const file = new MemoryFile();
    this.#put(path, file);
    return file;
  }

  async open(path: string): Promise<MemoryFile> {
    return this.#file(path);
  }

  openSync(path: string): MemoryFile {
    return this.#file(path);
  }

  async rename(from: string, to: string): Promise<void> {
    const found = this.#find(from);
    if (found === undefined) throw systemError('ENOENT', from);
    if (found === this.#find(to)) return;
    this.#put(to, found);
    this.#delete(from);
  }

  async remove(path: string): Promise<void> {
    this.#file(path);
    this.#delete(path);
  }

  async removeAll(path: string): Promise<void> {
    if (this.#find(path) !== undefined) this.#delete(path);
  }

  async syncDirectory(directory: string): Promise<void> {
    this.#folder(directory);
  }

  async makePrivate(directory: string): Promise<void> {
    this.#folder(directory);
  }

  async readFile(path: string): Promise<Buffer> {
    return this.readFileNow(path);
  }

  async status(path: string): Promise<FileStatus> {
    if (this.#find(path) instanceof Folder) return { isFile: false, version: '' };
    return { isFile: true, version: this.readFileNow(path).toString('latin1') };
  }

  readFileNow(path: string): Buffer {
    return this.#file(path).content();
  }

  async replaceFile(path: string, content: FileContent): Promise<void> {
    this.replaceFileNow(path, content);
  }

  replaceFileNow(path: string, content: FileContent): void {
    this.#put(path, new MemoryFile(partsOf(content)));
  }

  async bytesIn(directory: string): Promise<number> {
    return bytesOf(this.#find(directory));
  }

  space(): null {
    return null;
  }

  async logStorage(options: LogOptions): Promise<NodeLog> {
    return (this.#createFolder(options.directory).log ??= new MemoryLog(options));
  }

  #find(path: string): Folder | MemoryFile | undefined {
    let found: Folder | MemoryFile | undefined = this.#root;
    for (const name of namesOf(path)) found = found instanceof Folder ? found.get(name) : undefined;
    return found;
  }

  #file(path: string): MemoryFile {
    const found = this.#find(path);
    if (found instanceof MemoryFile) return found;
    throw systemError(found === undefined ? 'ENOENT' : 'EISDIR', path);
  }

  #folder(path: string): Folder {
    const found = this.#find(path);
    if (found instanceof Folder) return found;
    throw systemError(found === undefined ? 'ENOENT' : 'ENOTDIR', path);
  }

  #createFolder(path: string): Folder {
    let folder = this.#root;
    for (const name of namesOf(path)) {
      const next = folder.get(name) ?? new Folder();
      if (next instanceof MemoryFile) throw systemError('ENOTDIR', path);
      folder.set(name, next);
      folder = next;
    }
    return folder;
  }

  #put(path: string, entry: Folder | MemoryFile): void {
    if (this.#find(path) instanceof Folder) throw systemError('EISDIR', path);
    this.#folder(dirname(path)).set(basename(path), entry);
  }

  #delete(path: string): void {
    this.#folder(dirname(path)).delete(basename(path));
  }
}

function namesOf(path: string): readonly string[] {
  return resolve(path).split(sep).filter(Boolean);
}

function bytesOf(entry: Folder | MemoryFile | undefined): number {
  if (!(entry instanceof Folder)) return entry?.size ?? 0;
  return [...entry.values()].reduce((sum, each) => sum + bytesOf(each), 0);
}

function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}, on the disk in memory`), { code, path });
}
