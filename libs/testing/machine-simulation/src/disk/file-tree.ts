import { basename, dirname, join, resolve, sep } from 'node:path';
import type { SeededRandom } from '@kiwi/kernel/testing';
import { CachedFile } from './cached-file.ts';
import { systemError } from './system-error.ts';

export class Folder {
  entries = new Map<string, Folder | CachedFile>();
  readonly durableEntries = new Map<string, Folder | CachedFile>();
}

/** One step of a change to names. Without an entry, it removes the name. */
interface Link {
  readonly folder: Folder;
  readonly name: string;
  readonly entry?: Folder | CachedFile;
}

/** The names of a journaling file system. A change to them is durable once its folder is synced. */
export class FileTree {
  readonly #root = new Folder();
  /** The changes that are not durable, oldest first. Each one is atomic. */
  #journal: (readonly Link[])[] = [];

  find(path: string): Folder | CachedFile | undefined {
    let found: Folder | CachedFile | undefined = this.#root;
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

  /** The paths of all files in a folder and below. */
  pathsIn(path: string): string[] {
    return [...this.folder(path).entries].flatMap(([name, entry]) =>
      entry instanceof Folder ? this.pathsIn(join(path, name)) : [join(path, name)],
    );
  }

  bytesIn(path: string): number {
    return bytesOf(this.find(path));
  }

  /** Creates the folder and its parents durably. */
  createFolder(path: string): void {
    if (this.find(path) instanceof Folder) return;
    if (this.find(path) !== undefined) throw systemError('EEXIST', path);
    this.createFolder(dirname(path));
    this.#change({ ...this.#placeOf(path), entry: new Folder() });
    this.sync(dirname(path));
  }

  /** Creates an empty file, in place of an existing one. */
  createFile(path: string): CachedFile {
    if (this.find(path) instanceof Folder) throw systemError('EISDIR', path);
    const entry = new CachedFile();
    this.#change({ ...this.#placeOf(path), entry });
    return entry;
  }

  rename(from: string, to: string): void {
    const [entry, replaced] = [this.find(from), this.find(to)];
    if (entry === undefined) throw systemError('ENOENT', from);
    if (entry === replaced) return;
    if (replaced instanceof Folder) {
      if (entry instanceof CachedFile) throw systemError('EISDIR', to);
      if (replaced.entries.size > 0) throw systemError('ENOTEMPTY', to);
    }
    this.#change(this.#placeOf(from), { ...this.#placeOf(to), entry });
  }

  /** Removes a file, or a folder with its content, if there is one. */
  remove(path: string): void {
    if (this.find(path) !== undefined) this.#change(this.#placeOf(path));
  }

  /** Makes the changes in a folder durable, and the earlier ones that they depend on. */
  sync(path: string): void {
    const folders = new Set([this.folder(path)]);
    const due = new Set<readonly Link[]>();
    for (const change of this.#journal.toReversed()) {
      if (!change.some(({ folder }) => folders.has(folder))) continue;
      due.add(change);
      for (const { folder } of change) folders.add(folder);
    }
    for (const change of this.#journal) if (due.has(change)) apply(change, 'durableEntries');
    this.#journal = this.#journal.filter((change) => !due.has(change));
  }

  /** Keeps nothing, all or a part of what was not synced. Returns whether there was any. */
  losePower(random: SeededRandom): boolean {
    const survival = random.pick([0, 0.5, 0.9, 1]);
    let wasDirty = this.#journal.length > 0;
    for (const change of this.#journal.splice(0)) {
      if (!random.chance(survival)) break;
      apply(change, 'durableEntries');
    }
    const recover = (folder: Folder): void => {
      folder.entries = new Map(folder.durableEntries);
      for (const entry of folder.entries.values()) {
        if (entry instanceof Folder) recover(entry);
        else if (entry.losePower(random, survival)) wasDirty = true;
      }
    };
    recover(this.#root);
    return wasDirty;
  }

  #placeOf(path: string): Link {
    return { folder: this.folder(dirname(path)), name: basename(path) };
  }

  #change(...change: Link[]): void {
    apply(change, 'entries');
    this.#journal.push(change);
  }
}

function apply(change: readonly Link[], view: 'entries' | 'durableEntries'): void {
  for (const { folder, name, entry } of change) {
    if (entry === undefined) folder[view].delete(name);
    else folder[view].set(name, entry);
  }
}

function namesOf(path: string): readonly string[] {
  return resolve(sep, path).split(sep).filter(Boolean);
}

function bytesOf(entry: Folder | CachedFile | undefined): number {
  if (!(entry instanceof Folder)) return entry?.size ?? 0;
  return [...entry.entries.values()].reduce((sum, each) => sum + bytesOf(each), 0);
}
