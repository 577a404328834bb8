import { CommandError } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { splitInlineArguments } from '@kiwi/resp-protocol';
import {
  FunctionLibraryError,
  imageBytes,
  isFunctionName,
  ScriptSyntaxError,
} from '@kiwi/scripting';
import type { FunctionInfo, FunctionLibrary, LuaRevision, ScriptVm } from '@kiwi/scripting';

/** The first line of a library (`#!lua name=mylib`). */
interface LibraryHeader {
  readonly name: string;
  /** The code without the header. Line numbers stay the same. */
  readonly code: string;
}

/** A longer line has more words than a header can have, unless it has a very long name. */
const quotedLineBytesMax = 64 * 1024;

/**
 * @param rules none for a library that any revision may have accepted
 * @throws CommandError
 */
function parseLibraryHeader(source: string, rules?: Revision): LibraryHeader {
  const end = source.indexOf('\n');
  if (!source.startsWith('#!')) throw new CommandError('ERR Missing library metadata');
  if (end === -1) throw new CommandError('ERR Invalid library metadata');
  const line = source.slice(0, end);
  const code = source.slice(end);
  const bySpaces = (): string => nameOf(line.slice(2).split(' ').filter(Boolean));
  if (rules === revision.first || end > quotedLineBytesMax) return { name: bySpaces(), code };
  try {
    // Redis splits the line like a command.
    const words = splitInlineArguments(Buffer.from(line, 'latin1'), 0, end);
    if (words === null) throw new CommandError('ERR Invalid library metadata');
    return { name: nameOf(words.with(0, (words[0] as string).slice(2))), code };
  } catch (error) {
    if (rules !== undefined) throw error;
    return { name: bySpaces(), code };
  }
}

function nameOf([engine = '', ...options]: readonly string[]): string {
  let name: string | null = null;
  for (const option of options) {
    if (!option.toLowerCase().startsWith('name=')) {
      throw new CommandError(`ERR Invalid metadata value given: ${option}`);
    }
    if (name !== null) {
      throw new CommandError('ERR Invalid metadata value, name argument was given multiple times');
    }
    name = option.slice('name='.length);
  }
  if (name === null) throw new CommandError('ERR Library name was not given');
  if (!isFunctionName(name)) {
    throw new CommandError(
      'ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long',
    );
  }
  if (engine.toLowerCase() !== 'lua') throw new CommandError(`ERR Engine '${engine}' not found`);
  return name;
}

/** The rules that Lua follows at a revision. Only the third has left them as they were. */
export function luaRevision(rules: Revision): LuaRevision {
  if (rules >= revision.fifth) return 4;
  if (rules >= revision.fourth) return 3;
  return rules === revision.first ? 1 : 2;
}

/**
 * Limit for all libraries together. A short library can fill a large memory image, and only its
 * run shows that, so apply enforces this limit, and every member must have the same.
 */
const librariesBytesMax = 128 * 1024 * 1024;

/** The memory of the objects around a library, and around each of its functions. */
const libraryBytes = 1200;
const functionBytes = 240;

const noRoom = new CommandError(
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
}

/** A function and its library. */
export interface StoredFunction {
  /** The name is spelled as in the library. */
  readonly name: string;
  readonly library: FunctionLibrary;
  readonly info: FunctionInfo;
}

/** Why a library is added. One that was accepted before must be accepted again. */
export interface LibraryRequest {
  readonly command: 'load' | 'restore';
  readonly rules: Revision;
}

/** Libraries of functions by name. They are replicated state, like scripts. */
export class FunctionStore {
  readonly #vm: () => ScriptVm;
  #libraries = new NameMap<StoredLibrary>();

  constructor(vm: () => ScriptVm) {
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
    for (const { library } of this.#libraries.values()) {
      const info = library.functions.get(name);
      if (info !== undefined) return { name, library, info };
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
    if (isLimited && growth > 0 && this.memoryBytes + growth > librariesBytesMax) throw noRoom;
    this.#libraries.set(name, stored);
    return name;
  }

  /**
   * Replaces all libraries with ones that were accepted before. The result depends only on the
   * sources and the rules, so it does not matter whether a member has restarted since.
   */
  replaceWith(sources: readonly string[], rules: Revision): void {
    this.clear();
    for (const source of sources) {
      const { name, code } = parseLibraryHeader(source);
      this.#libraries.set(name, storedLibrary(name, source, this.#runAccepted(code, rules)));
    }
  }

  /** Call it when the log has switched, because a library keeps what its code has computed. */
  rulesChanged(former: Revision, rules: Revision): void {
    if (former >= revision.fifth || rules < revision.fifth) return;
    const sources = this.libraries.map(({ source }) => source);
    this.replaceWith(sources, rules);
  }

  /** A library that fails by the newer rules keeps those that have accepted it. */
  #runAccepted(code: string, rules: Revision): FunctionLibrary {
    try {
      if (rules >= revision.fifth) return this.#run(code, false, rules);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
    }
    return this.#run(code, false, revision.second);
  }

  delete(name: string): boolean {
    return this.#libraries.delete(name);
  }

  clear(): void {
    this.#libraries.clear();
  }

  /** Makes several changes, or none if one of them fails. */
  atomically(change: () => void): void {
    const before = new NameMap(this.#libraries);
    try {
      change();
    } catch (error) {
      this.#libraries = before;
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
  return { name, source, library, names, infoBytes };
}
