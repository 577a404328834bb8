import { CommandError } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import {
  FunctionLibraryError,
  imageBytes,
  isFunctionName,
  ScriptSyntaxError,
} from '@kiwi/scripting';
import type { FunctionInfo, FunctionLibrary } from '@kiwi/scripting';

/**
 * Limit for all libraries together. A short library can fill a large memory image, and only its
 * run shows that, so apply enforces this limit, and every member must have the same.
 */
const librariesBytesMax = 128 * 1024 * 1024;

const noRoom = new CommandError(
  'OOM function libraries may use 128 MiB together. Delete some with FUNCTION DELETE.',
);

export interface StoredLibrary {
  readonly name: string;
  readonly source: string;
  readonly library: FunctionLibrary;
}

/** A function and its library. */
export interface StoredFunction {
  readonly library: FunctionLibrary;
  readonly info: FunctionInfo;
}

/** Libraries of functions by name. They are replicated state, like scripts. */
export class FunctionStore {
  readonly #load: (code: string) => FunctionLibrary;
  #libraries = new NameMap<StoredLibrary>();

  /** @param load runs the code of a library, without its header */
  constructor(load: (code: string) => FunctionLibrary) {
    this.#load = load;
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

  find(name: string): StoredFunction | undefined {
    for (const { library } of this.#libraries.values()) {
      const info = library.functions.get(name);
      if (info !== undefined) return { library, info };
    }
    return undefined;
  }

  /**
   * Loads a library and returns its name.
   * @param isLimited false for a library that was accepted before, and at the first revision
   */
  add(source: string, replaces: boolean, isLimited = false): string {
    const { name, code } = parseHeader(source);
    if (!replaces && this.#libraries.has(name)) {
      throw new CommandError(`ERR Library '${name}' already exists`);
    }
    const library = this.#run(code);
    for (const one of library.functions.keys()) {
      const owner = this.libraries.find((other) => other.library.functions.has(one));
      if (owner !== undefined && owner.name !== name) {
        throw new CommandError(`ERR Function ${one} already exists`);
      }
    }
    const stored = { name, source, library };
    const replaced = this.#libraries.get(name);
    const growth = bytesOf(stored) - (replaced === undefined ? 0 : bytesOf(replaced));
    if (isLimited && growth > 0 && this.memoryBytes + growth > librariesBytesMax) throw noRoom;
    this.#libraries.set(name, stored);
    return name;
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

  #run(code: string): FunctionLibrary {
    let library: FunctionLibrary;
    try {
      library = this.#load(code);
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

/** Reads `#!lua name=<name>`. The code keeps its line numbers. */
function parseHeader(source: string): { readonly name: string; readonly code: string } {
  const end = source.indexOf('\n');
  if (!source.startsWith('#!')) throw new CommandError('ERR Missing library metadata');
  if (end === -1) throw new CommandError('ERR Invalid library metadata');
  const [engine = '', ...options] = source.slice(2, end).split(' ').filter(Boolean);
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
  return { name, code: source.slice(end) };
}
