/**
 * From the sixth revision on, shard 0 notes which libraries change, and the other shards log copies
 * of those. A copy leaves all other libraries alone, because a cluster client may load one into a
 * single shard.
 */

export interface StoredLibraryChanges {
  readonly version: number;
  /** A shard with a lower version has missed a flush, or too much, and needs a full sync. */
  readonly floor: number;
  /**
   * The version of the last change of each library, the oldest first. In another shard than 0, they
   * are the changes by copies that no client has repeated there.
   */
  readonly serials: readonly (readonly [name: string, serial: number])[];
}

export interface LibrariesCopy {
  readonly version: number;
  /** The version that the receiver must have. With null, the copy replaces all libraries. */
  readonly since: number | null;
  readonly deleted: readonly string[];
  readonly sources: readonly string[];
}

/** The list has room for about 1,000 libraries with ordinary names. */
const listBytesMax = 64 * 1024;
const serialBytes = 48;

const unchanged: StoredLibraryChanges = { version: 0, floor: 0, serials: [] };

export class LibraryChanges {
  readonly #isCopy: boolean;
  readonly #isEnabled: () => boolean;
  #state = unchanged;

  /**
   * @param isCopy whether this is a shard other than 0
   * @param isEnabled whether the log has reached the sixth revision
   */
  constructor(isCopy: boolean, isEnabled: () => boolean) {
    this.#isCopy = isCopy;
    this.#isEnabled = isEnabled;
  }

  get version(): number {
    return this.#state.version;
  }

  /**
   * Notes a command that loads or deletes a library, even if nothing is left to do here, because
   * the shards may differ.
   *
   * @returns whether a copy has come first. A cluster client sends its command to every shard, and
   *   must not fail because of that.
   */
  note(name: string): boolean {
    if (!this.#isEnabled()) return false;
    const { version, serials } = this.#state;
    if (this.#isCopy) this.#state = { ...this.#state, serials: this.#without([name]) };
    else this.advance(version + 1, [name]);
    return this.#isCopy && this.#state.serials.length < serials.length;
  }

  noteFlush(): void {
    if (!this.#isEnabled()) return;
    const version = this.#isCopy ? this.version : this.version + 1;
    this.#state = { version, floor: version, serials: [] };
  }

  /** Goes to a version that changes these libraries. */
  advance(version: number, names: readonly string[]): void {
    const serials = [...this.#without(names), ...names.map((name) => [name, version] as const)];
    let bytes = 0;
    const cut = serials.findLastIndex(
      ([name]) => (bytes += name.length + serialBytes) > listBytesMax,
    );
    const floor = serials[cut]?.[1] ?? this.#state.floor;
    this.#state = { version, floor, serials: serials.slice(cut + 1) };
  }

  /** What a shard with the version `since` lacks. With null, it lacks everything. */
  copy(
    libraries: readonly { readonly name: string; readonly source: string }[],
    since: number | null,
  ): LibrariesCopy {
    const { version, floor, serials } = this.#state;
    if (since === null || since < floor)
      return { version, since: null, deleted: [], sources: libraries.map(({ source }) => source) };
    const changed = new Set(serials.filter(([, serial]) => serial > since).map(([name]) => name));
    const sources = libraries.filter(({ name }) => changed.has(name)).map(({ source }) => source);
    for (const { name } of libraries) changed.delete(name);
    return { version, since, deleted: [...changed], sources };
  }

  accepts({ version, since }: LibrariesCopy): boolean {
    return this.#isCopy && version > this.version && (since ?? 0) <= this.version;
  }

  stored(): StoredLibraryChanges | null {
    return this.version === 0 ? null : this.#state;
  }

  replaceWith(stored: StoredLibraryChanges | null): void {
    this.#state = stored ?? unchanged;
  }

  #without(names: readonly string[]): StoredLibraryChanges['serials'] {
    const left = new Set(names);
    return this.#state.serials.filter(([name]) => !left.has(name));
  }
}
