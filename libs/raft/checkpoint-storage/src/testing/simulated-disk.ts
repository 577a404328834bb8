import { basename, dirname } from 'node:path';
import { SeededRandom } from '@kiwi/kernel/testing';
import { parseFileName } from '../files/file-names.ts';
import type {
  FileSystem,
  RandomAccessFile,
  ReadableFile,
  WritableFile,
} from '../files/file-system.ts';

export interface DiskOperation {
  /** Counted from 1 since the start of the process. */
  readonly step: number;
  readonly kind:
    | 'list'
    | 'size'
    | 'create'
    | 'open'
    | 'read'
    | 'write'
    | 'sync'
    | 'rename'
    | 'remove'
    | 'sync-directory';
  readonly path: string;
}

/**
 * The fault of an operation: the process dies before it (half of a write is done), the operation
 * fails (half of a write is done), or it succeeds but is reported as failed.
 */
export type DiskFault =
  | { readonly kind: 'kill' }
  | { readonly kind: 'fail'; readonly code: 'ENOSPC' | 'EIO' }
  | { readonly kind: 'done-but-failed'; readonly code: 'EIO' };

/**
 * Which unsynced changes reach the disk at a power failure: none, all, or a random choice, some of
 * them torn and in any order.
 */
export type PowerLoss = 'nothing' | 'everything' | { readonly seed: number };

/** The place of a bit that `flipBit` has changed. */
export interface FlippedBit {
  readonly path: string;
  readonly offset: number;
}

interface PendingWrite {
  readonly offset: number;
  readonly bytes: Buffer;
}

interface SimulatedFile {
  /** The content that processes see. */
  content: Buffer;
  /** The content after a power failure, apart from `pending`. */
  durable: Buffer;
  pending: PendingWrite[];
}

type NameChange = (names: Map<string, SimulatedFile>) => void;

/** A disk in memory that can lose unsynced contents and, separately, names. */
export class SimulatedDisk {
  #names: Map<string, SimulatedFile>;
  #durableNames: Map<string, SimulatedFile>;
  #pendingNames: NameChange[] = [];
  readonly #readFaults = new Set<{ readonly affects: (path: string) => boolean }>();

  constructor(files: ReadonlyMap<string, Uint8Array> = new Map()) {
    this.#names = new Map(
      [...files].map(([path, bytes]) => {
        const content = Buffer.from(bytes);
        return [path, { content, durable: content, pending: [] }];
      }),
    );
    this.#durableNames = new Map(this.#names);
  }

  /** The files as processes see them. */
  files(): ReadonlyMap<string, Uint8Array> {
    return new Map([...this.#names].map(([path, { content }]) => [path, Buffer.from(content)]));
  }

  /**
   * The disk as a process sees it. `fault` is called before each operation. After a `kill` the
   * process can do nothing more.
   */
  process(fault: (operation: DiskOperation) => DiskFault | null = () => null): FileSystem {
    return new ProcessFileSystem(this, fault);
  }

  /** The disk after a power failure. This object does not change. */
  afterPowerLoss(loss: PowerLoss): SimulatedDisk {
    const random = typeof loss === 'object' ? new SeededRandom(loss.seed) : null;
    const survives = (): boolean => (random === null ? loss === 'everything' : random.chance(0.5));
    const names = new Map(this.#durableNames);
    for (const change of this.#pendingNames) if (survives()) change(names);
    const contents = new Map<string, Uint8Array>();
    for (const [path, file] of names) {
      let content = file.durable;
      for (const write of file.pending) {
        if (!survives()) continue;
        const bytes =
          random === null ? write.bytes.length : Math.ceil(random.next() * write.bytes.length);
        content = overwrite(content, { ...write, bytes: write.bytes.subarray(0, bytes) });
      }
      contents.set(path, content);
    }
    return new SimulatedDisk(contents);
  }

  /** Changes a file under running processes, or removes it if `content` is null. */
  damage(path: string, content: Uint8Array | null): void {
    const file = this.file(path);
    if (content === null) {
      this.#names.delete(path);
      this.#durableNames.delete(path);
      return;
    }
    file.content = Buffer.from(content);
    file.durable = file.content;
    file.pending = [];
  }

  /** Makes reads of these files fail with `EIO` in all processes, until the result is called. */
  failReads(affects: (path: string) => boolean = () => true): () => void {
    const fault = { affects };
    this.#readFaults.add(fault);
    return () => void this.#readFaults.delete(fault);
  }

  /** Changes one stored bit, chosen by the seed, in a file of this kind. Null if there is none. */
  flipBit(kind: 'segment' | 'manifest', seed: number): FlippedBit | null {
    const random = new SeededRandom(seed);
    const candidates = [...this.#names].filter(
      ([path, { content }]) => parseFileName(basename(path))?.kind === kind && content.length > 0,
    );
    if (candidates.length === 0) return null;
    const [path, file] = random.pick(candidates);
    const content = Buffer.from(file.content);
    const offset = random.below(content.length);
    content.writeUInt8(content.readUInt8(offset) ^ (1 << random.below(8)), offset);
    this.damage(path, content);
    return { path, offset };
  }

  refusesRead(path: string): boolean {
    return [...this.#readFaults].some(({ affects }) => affects(path));
  }

  file(path: string): SimulatedFile {
    const file = this.#names.get(path);
    if (file === undefined) throw systemError('ENOENT', path);
    return file;
  }

  has(path: string): boolean {
    return this.#names.has(path);
  }

  changeNames(change: NameChange): void {
    change(this.#names);
    this.#pendingNames.push(change);
  }

  syncNames(): void {
    for (const change of this.#pendingNames) change(this.#durableNames);
    this.#pendingNames = [];
  }
}

class ProcessFileSystem implements FileSystem {
  readonly #disk: SimulatedDisk;
  readonly #fault: (operation: DiskOperation) => DiskFault | null;
  #step = 0;
  #dead = false;

  constructor(disk: SimulatedDisk, fault: (operation: DiskOperation) => DiskFault | null) {
    this.#disk = disk;
    this.#fault = fault;
  }

  async createDirectory(): Promise<void> {
    if (this.#dead) throw systemError('KILLED', 'process');
  }

  list(directory: string): Promise<readonly string[]> {
    return this.#run('list', directory, () =>
      [...this.#disk.files().keys()]
        .filter((path) => dirname(path) === directory)
        .map((path) => path.slice(directory.length + 1)),
    );
  }

  size(path: string): Promise<number | null> {
    return this.#run('size', path, () =>
      this.#disk.has(path) ? this.#disk.file(path).content.length : null,
    );
  }

  create(path: string): Promise<WritableFile> {
    return this.#run('create', path, () => {
      if (this.#disk.has(path)) throw systemError('EEXIST', path);
      const nothing = Buffer.alloc(0);
      const file: SimulatedFile = { content: nothing, durable: nothing, pending: [] };
      this.#disk.changeNames((names) => names.set(path, file));
      return {
        write: (bytes) => this.#write(path, file, bytes),
        sync: () => this.#sync(path, file),
        close: async () => undefined,
      };
    });
  }

  open(path: string): Promise<ReadableFile> {
    return this.#run('open', path, () => {
      const file = this.#disk.file(path);
      return {
        read: (target, position) => this.#run('read', path, () => copy(file, target, position)),
        close: async () => undefined,
      };
    });
  }

  openSync(path: string): RandomAccessFile {
    const file = this.#runNow('open', path, () => this.#disk.file(path));
    return {
      read: (target, position) => this.#run('read', path, () => copy(file, target, position)),
      readSync: (target, position) =>
        this.#runNow('read', path, () => copy(file, target, position)),
      closeSync: () => undefined,
    };
  }

  rename(from: string, to: string): Promise<void> {
    return this.#run('rename', from, () => {
      const file = this.#disk.file(from);
      this.#disk.changeNames((names) => {
        names.delete(from);
        names.set(to, file);
      });
    });
  }

  remove(path: string): Promise<void> {
    return this.#run('remove', path, () => {
      this.#disk.file(path);
      this.#disk.changeNames((names) => names.delete(path));
    });
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#run('sync-directory', directory, () => this.#disk.syncNames());
  }

  #write(path: string, file: SimulatedFile, bytes: Uint8Array): Promise<void> {
    const write = (part: Uint8Array): void => {
      const pending = { offset: file.content.length, bytes: Buffer.from(part) };
      file.content = overwrite(file.content, pending);
      file.pending.push(pending);
    };
    const half = bytes.subarray(0, Math.floor(bytes.length / 2));
    return this.#run(
      'write',
      path,
      () => write(bytes),
      () => write(half),
    );
  }

  #sync(path: string, file: SimulatedFile): Promise<void> {
    const synced = (): void => {
      for (const pending of file.pending) file.durable = overwrite(file.durable, pending);
      file.pending = [];
    };
    // A later sync does not restore what a failed one lost.
    const lost = (): void => {
      file.pending = [];
    };
    return this.#run('sync', path, synced, lost);
  }

  async #run<T>(
    kind: DiskOperation['kind'],
    path: string,
    work: () => T,
    failing?: () => void,
  ): Promise<T> {
    await null;
    return this.#runNow(kind, path, work, failing);
  }

  #runNow<T>(
    kind: DiskOperation['kind'],
    path: string,
    work: () => T,
    failing: () => void = () => undefined,
  ): T {
    if (this.#dead) throw systemError('KILLED', path);
    const fault = this.#fault({ step: ++this.#step, kind, path });
    if (fault?.kind === 'kill') {
      this.#dead = true;
      // A killed process loses nothing that was written, but its last write may be cut off.
      if (kind === 'write') failing();
      throw systemError('KILLED', path);
    }
    if (fault?.kind === 'fail') {
      failing();
      throw systemError(fault.code, path);
    }
    if (kind === 'read' && this.#disk.refusesRead(path)) throw systemError('EIO', path);
    const result = work();
    if (fault !== null) throw systemError(fault.code, path);
    return result;
  }
}

function copy({ content }: SimulatedFile, target: Uint8Array, position: number): number {
  const bytes = content.subarray(position, position + target.length);
  target.set(bytes);
  return bytes.length;
}

function overwrite(content: Buffer, { offset, bytes }: PendingWrite): Buffer {
  // A gap is filled with zeros, as after a lost write.
  const result = Buffer.alloc(Math.max(content.length, offset + bytes.length));
  content.copy(result);
  bytes.copy(result, offset);
  return result;
}

function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code });
}
