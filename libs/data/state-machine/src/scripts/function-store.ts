import { CommandError } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { FunctionLibraryError, imageBytes, ScriptSyntaxError } from '@kiwi/scripting';
import type { FunctionInfo, FunctionLibrary, LuaRevision, ScriptVm } from '@kiwi/scripting';
import type { LibrariesCopy, LibraryChanges } from './library-changes.ts';
import { parseLibraryHeader } from './library-header.ts';
import { callsTime } from './only-reads.ts';

/** The revisions that change what the code of a library computes, from the newest to the oldest. */
const loadingRevisions = [revision.ninth, revision.fifth];

/** The rules that Lua follows at a revision. Not every revision has changed them. */
export function luaRevision(rules: Revision): LuaRevision {
  if (rules >= revision.ninth) return 6;
  if (rules >= revision.sixth) return 5;
  if (rules >= revision.fifth) return 4;
  if (rules >= revision.fourth) return 3;
  return rules === revision.first ? 1 : 2;
}

/**
 * Limit for all libraries together. A short library can fill a large memory image, and only its
 * run shows that, so apply enforces this limit, and every member must have the same.
 */
const librariesBytesMax = 128 * 1024 * 1024;

const nameBytesUsual = 256;

/** The memory of the objects around a library, and around each of its functions. */
const libraryBytes = 1200;
const functionBytes = 240;

const insufficientMemory = new CommandError(
  'OOM function libraries may use 128 MiB together. Delete some with FUNCTION DELETE.',
);

export interface StoredLibrary {
  readonly name: string;
  readonly source: string;
  readonly library: FunctionLibrary;
  /** The names of its functions by their lower case. */
  readonly names: NameMap<string>;
  /** The memory of what describes its functions. */
  readonly infoBytes: number;
  readonly callsTime: boolean;
}

/** A function and its library. */
export interface StoredFunction {
  /** The name is spelled as in the library. */
  readonly name: string;
  readonly library: FunctionLibrary;
  readonly info: FunctionInfo;
  /** Whether any function of its library calls TIME. */
  readonly callsTime: boolean;
}

/** Why a library is added. One that was accepted before must be accepted again. */
export interface LibraryRequest {
  readonly command: 'load' | 'restore';
  readonly rules: Revision;
}

/** Libraries of functions by name. They are replicated state, like scripts. */
export class FunctionStore {
  readonly changes: LibraryChanges;
  readonly #vm: () => ScriptVm;
  #libraries = new NameMap<StoredLibrary>();

  constructor(vm: () => ScriptVm, changes: LibraryChanges) {
    this.changes = changes;
    this.#vm = vm;
  }

  get libraries(): readonly StoredLibrary[] {
    return [...this.#libraries.values()];
  }

  /** The memory of all libraries: their sources and their images. */
  get memoryBytes(): number {
    let bytes = 0;
    for (const stored of this.#libraries.values()) bytes += bytesOf(stored);
    return bytes;
  }

  /** What the libraries take on the heap beyond that figure, which old logs depend on. */
  get infoBytes(): number {
    let bytes = 0;
    for (const { infoBytes } of this.#libraries.values()) bytes += infoBytes;
    return bytes;
  }

  /** The exact name comes first, because the first revision accepts names that differ in case. */
  find(name: string, rules: Revision): StoredFunction | undefined {
    for (const stored of this.#libraries.values()) {
      const { library } = stored;
      const info = library.functions.get(name);
      if (info !== undefined) return { name, library, info, callsTime: stored.callsTime };
    }
    if (rules < revision.second) return undefined;
    const lowerCase = name.toLowerCase();
    for (const { names } of this.#libraries.values()) {
      const spelling = names.get(lowerCase);
      if (spelling !== undefined) return this.find(spelling, rules);
    }
    return undefined;
  }

  /** Loads a library and returns its name. */
  add(source: string, replaces: boolean, request: LibraryRequest): string {
    const isLimited = request.rules >= revision.second;
    const isStrict = isLimited && request.command === 'load';
    const { name, code } = parseLibraryHeader(
      source,
      isLimited && !isStrict ? undefined : request.rules,
    );
    if (!replaces && this.#libraries.has(name)) {
      if (this.#libraries.get(name)?.source === source && this.changes.note(name)) return name;
      const shown = request.command === 'restore' ? name : `'${name}'`;
      throw new CommandError(`ERR Library ${shown} already exists`);
    }
    const library = this.#run(code, isStrict, request.rules);
    const others = this.libraries.filter((other) => other.name !== name);
    for (const one of library.functions.keys()) {
      const lowerCase = one.toLowerCase();
      const isTaken = others.some((other) =>
        isStrict ? other.names.has(lowerCase) : other.library.functions.has(one),
      );
      if (isTaken) throw new CommandError(`ERR Function ${one} already exists`);
    }
    const stored = storedLibrary(name, source, library);
    const replaced = this.#libraries.get(name);
    const growth = bytesOf(stored) - (replaced === undefined ? 0 : bytesOf(replaced));
    if (isLimited && growth > 0 && this.memoryBytes + growth > librariesBytesMax)
      throw insufficientMemory;
    this.#libraries.set(name, stored);
    this.changes.note(name);
    return name;
  }

  /**
   * Replaces all libraries with ones that were accepted before. The result depends only on the
   * sources and the rules, so it does not matter whether a member has restarted since.
   */
  replaceWith(sources: readonly string[], rules: Revision): void {
    this.#libraries.clear();
    for (const source of sources) {
      const { name, code } = parseLibraryHeader(source);
      this.#libraries.set(name, storedLibrary(name, source, this.#runAccepted(code, rules)));
    }
  }

  /** Takes libraries that shard 0 has accepted. A replaced one counts as removed and added. */
  adopt(copy: LibrariesCopy, rules: Revision): Record<'removed' | 'added', StoredLibrary[]> {
    if (!this.changes.accepts(copy)) return { removed: [], added: [] };
    const sent = copy.sources.map((source) => ({ source, ...parseLibraryHeader(source) }));
    const added = sent
      .filter(({ name, source }) => this.#libraries.get(name)?.source !== source)
      .map(({ name, source, code }) => storedLibrary(name, source, this.#runAccepted(code, rules)));
    const sentNames = new Set(sent.map(({ name }) => name));
    const changed = new Set([...copy.deleted, ...added.map(({ name }) => name)]);
    const taken = new Set(added.flatMap(({ library }) => [...library.functions.keys()]));
    // A library that only this shard has gives way to one that needs the name of its function.
    const removed = this.libraries.filter(
      ({ name, library }) =>
        changed.has(name) ||
        (!sentNames.has(name) &&
          (copy.since === null || library.functions.keys().some((one) => taken.has(one)))),
    );
    // A replaced library keeps its place in the list, as it does in shard 0.
    for (const { name } of removed) if (!sentNames.has(name)) this.#libraries.delete(name);
    for (const stored of added) this.#libraries.set(stored.name, stored);
    const names = new Set([...removed, ...added].map(({ name }) => name));
    this.changes.advance(copy.version, [...names]);
    return { removed, added };
  }

  /** Call it when the log has switched, because a library keeps what its code has computed. */
  rulesChanged(former: Revision, rules: Revision): void {
    if (!loadingRevisions.some((begun) => former < begun && rules >= begun)) return;
    const sources = this.libraries.map(({ source }) => source);
    this.replaceWith(sources, rules);
  }

  /** A library that fails by the newer rules keeps those that have accepted it. */
  #runAccepted(code: string, rules: Revision): FunctionLibrary {
    for (const begun of loadingRevisions) {
      try {
        if (rules >= begun) return this.#run(code, false, begun);
      } catch (error) {
        if (!(error instanceof CommandError)) throw error;
      }
    }
    return this.#run(code, false, revision.second);
  }

  delete(name: string): boolean {
    // Nonsense must not push real changes out of the list.
    const mayExist = name.length <= nameBytesUsual || this.#libraries.has(name);
    const isRepeat = mayExist && this.changes.note(name);
    return this.#libraries.delete(name) || isRepeat;
  }

  clear(): void {
    this.changes.noteFlush();
    this.#libraries.clear();
  }

  /** Makes several changes, or none if one of them fails. */
  atomically(change: () => void): void {
    const before = new NameMap(this.#libraries);
    const changes = this.changes.stored();
    try {
      change();
    } catch (error) {
      this.#libraries = before;
      this.changes.replaceWith(changes);
      throw error;
    }
  }

  #run(code: string, isStrict: boolean, rules: Revision): FunctionLibrary {
    let library: FunctionLibrary;
    try {
      if (isStrict) this.#vm().checkLibrary(code, luaRevision(rules));
      library = this.#vm().loadLibrary(code, luaRevision(rules));
    } catch (error) {
      if (error instanceof ScriptSyntaxError) {
        throw new CommandError(`ERR Error compiling function: ${error.message}`);
      }
      if (error instanceof FunctionLibraryError) {
        throw new CommandError(`ERR Error registering functions: ${error.message}`);
      }
      throw error;
    }
    if (library.functions.size === 0) throw new CommandError('ERR No functions registered');
    return library;
  }
}

function bytesOf({ source, library }: StoredLibrary): number {
  return source.length + imageBytes(library.image);
}

function storedLibrary(name: string, source: string, library: FunctionLibrary): StoredLibrary {
  const names = new NameMap<string>();
  let infoBytes = libraryBytes;
  for (const [one, { description }] of library.functions) {
    names.set(one.toLowerCase(), one);
    infoBytes += functionBytes + 2 * one.length + (description?.length ?? 0);
  }
  return { name, source, library, names, infoBytes, callsTime: callsTime(source) };
}
