import { basename, dirname, join, resolve, sep } from 'node:path';
import { CachedFile } from './cached-file.ts';
import type { Geometry, Survival } from './cached-file.ts';

type Entry = Folder | CachedFile;
type Entries = Map<string, Entry>;

export class Folder {
  readonly entries: Entries = new Map();
  readonly durableEntries: Entries = new Map();
}

/** One step of a change to names. Without an entry, it removes the name. */
interface Link {
  readonly folder: Folder;
  readonly name: string;
  readonly entry: Entry | undefined;
}

/** The names of a journaling file system. A change to them is durable once its folder is synced. */
export class FileTree {
  readonly #geometry: Geometry;
  #root = new Folder();
  /** The changes that are not durable, oldest first. Each one is atomic. */
  #journal: (readonly Link[])[] = [];

  /** @param files the content of each path, which is durable from the start */
  constructor(
    files: ReadonlyMap<string, Uint8Array> = new Map(),
    geometry: Geometry = { blockBytes: 4096, sectorBytes: 512 },
  ) {
    this.#geometry = geometry;
    for (const [path, content] of files) {
      this.createFolder(dirname(path));
      this.createFile(path).reset(content);
    }
    this.syncAll();
  }

  find(path: string): Entry | undefined {
    let found: Entry | undefined = this.#root;
    for (const name of namesOf(path))
      found = found instanceof Folder ? found.entries.get(name) : undefined;
    return found;
  }

  file(path: string): CachedFile {
    const found = this.find(path);
    if (found instanceof CachedFile) return found;
    throw systemError(found === undefined ? 'ENOENT' : 'EISDIR', path);
  }

  folder(path: string): Folder {
    const found = this.find(path);
    if (found instanceof Folder) return found;
    throw systemError(found === undefined ? 'ENOENT' : 'ENOTDIR', path);
  }

  /** All files in a folder and below, by their paths. */
  filesIn(path: string): [string, CachedFile][] {
    return [...this.folder(path).entries].flatMap(([name, entry]) =>
      entry instanceof Folder ? this.filesIn(join(path, name)) : [[join(path, name), entry]],
    );
  }

  /** A copy of the content of each file in a folder and below. */
  contentsIn(path: string): Map<string, Buffer> {
    return new Map(this.filesIn(path).map(([name, { content }]) => [name, content]));
  }

  bytesIn(path: string): number {
    return bytesOf(this.find(path));
  }

  /** Creates the folder and its parents durably. */
  createFolder(path: string): Folder {
    let folder = this.#root;
    for (const name of namesOf(path)) {
      const entry = folder.entries.get(name) ?? new Folder();
      if (entry instanceof CachedFile) throw systemError('ENOTDIR', path);
      if (!folder.entries.has(name)) {
        this.#change([{ folder, name, entry }]);
        this.sync(folder);
      }
      folder = entry;
    }
    return folder;
  }

  /** Creates an empty file, in place of an existing one. */
  createFile(path: string): CachedFile {
    if (this.find(path) instanceof Folder) throw systemError('EISDIR', path);
    const entry = new CachedFile(this.#geometry);
    this.link([path, entry]);
    return entry;
  }

  rename(from: string, to: string): void {
    const entry = this.find(from);
    const replaced = this.find(to);
    if (entry === undefined) throw systemError('ENOENT', from);
    if (entry === replaced) return;
    if (replaced instanceof Folder) {
      if (entry instanceof CachedFile) throw systemError('EISDIR', to);
      if (replaced.entries.size > 0) throw systemError('ENOTEMPTY', to);
    }
    this.link([from, undefined], [to, entry]);
  }

  /** Removes a file, or a folder with its content, if there is one. */
  remove(path: string): void {
    if (this.find(path) !== undefined) this.link([path, undefined]);
  }

  /** Gives each path its entry, or removes it, in one atomic change. */
  link(...links: readonly (readonly [string, Entry | undefined])[]): void {
    this.#change(
      links.map(([path, entry]) => ({
        folder: this.folder(dirname(path)),
        name: basename(path),
        entry,
      })),
    );
  }

  /** Makes the changes in a folder durable, and the earlier ones that they depend on. */
  sync(synced: Folder): void {
    const folders = new Set([synced]);
    const due = new Set<readonly Link[]>();
    for (const change of this.#journal.toReversed()) {
      if (!change.some(({ folder }) => folders.has(folder))) continue;
      due.add(change);
      for (const { folder } of change) folders.add(folder);
    }
    for (const change of this.#journal) if (due.has(change)) apply(change, durableEntriesOf);
    this.#journal = this.#journal.filter((change) => !due.has(change));
  }

  /**
   * Changes one bit of such a file for good, also for a process that has it open. It returns null
   * if there is no such file with content.
   */
  flipBit(
    isWanted: (path: string) => boolean,
    random: { below(end: number): number },
  ): { readonly path: string; readonly offset: number } | null {
    const files = this.filesIn('/').filter(([path]) => isWanted(path));
    while (files.length > 0) {
      const [path, file] = files.splice(random.below(files.length), 1)[0] as [string, CachedFile];
      const offset = file.flipBit(random);
      if (offset !== null) return { path, offset };
    }
    return null;
  }

  /** Makes all changes to names durable. */
  syncAll(): void {
    for (const change of this.#journal.splice(0)) apply(change, durableEntriesOf);
  }

  /** The tree that a power loss would leave. This one does not change. */
  afterPowerLoss(survival: Survival): FileTree {
    const kept = new Map<Folder, Entries>();
    const keptEntriesOf = (folder: Folder): Entries => {
      if (!kept.has(folder)) kept.set(folder, new Map(folder.durableEntries));
      return kept.get(folder) as Entries;
    };
    for (const change of this.#journal) {
      if (survival.keepsChangeOfNames()) apply(change, keptEntriesOf);
      else if (!survival.reordersNames) break;
    }
    const recover = (folder: Folder): Folder => {
      const left = new Folder();
      for (const [name, old] of keptEntriesOf(folder)) {
        const entry = old instanceof Folder ? recover(old) : old.afterPowerLoss(survival);
        left.entries.set(name, entry);
        left.durableEntries.set(name, entry);
      }
      return left;
    };
    const tree = new FileTree(new Map(), this.#geometry);
    tree.#root = recover(this.#root);
    return tree;
  }

  #change(change: readonly Link[]): void {
    apply(change, (folder) => folder.entries);
    this.#journal.push(change);
  }
}

/** An error with the `code` of the operating system, as Node.js reports it. */
export function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}, on the disk in memory`), { code, path });
}

const durableEntriesOf = (folder: Folder): Entries => folder.durableEntries;

function apply(change: readonly Link[], entriesOf: (folder: Folder) => Entries): void {
  for (const { folder, name, entry } of change) {
    if (entry === undefined) entriesOf(folder).delete(name);
    else entriesOf(folder).set(name, entry);
  }
}

function namesOf(path: string): readonly string[] {
  return resolve(sep, path).split(sep).filter(Boolean);
}

function bytesOf(entry: Entry | undefined): number {
  if (!(entry instanceof Folder)) return entry?.size ?? 0;
  return entry.entries.values().reduce((sum, each) => sum + bytesOf(each), 0);
}
