import { fitSynonymLimits, withSynonyms } from '@kiwi/commands';
import type { IndexDefinitions, Synonyms } from '@kiwi/commands';
import { hook } from '@kiwi/kernel';
import { revision } from '@kiwi/keyspace';
import type { KeyObserver, Keyspace } from '@kiwi/keyspace';
import type { EnabledFeatures } from '../enabled-features.ts';
import type { CatalogOutcome } from './catalog-outcome.ts';
import { catalogLimits, emptyCatalog } from './stored-catalog.ts';
import type { StoredCatalog, StoredIndex } from './stored-catalog.ts';

export interface IndexCatalogHost {
  readonly keyspace: Keyspace;
  readonly features: EnabledFeatures;
  /** Whether this is a shard other than 0, which only has copies of that one's catalog. */
  readonly isCopy: boolean;
}

/**
 * The definitions of the search indexes, part of the replicated state. Each node derives the
 * indexes themselves from its data.
 *
 * The definitions belong to database 0, and a flush of it drops them. SWAPDB leaves them there. A
 * copy ignores a flush, because one version must mean the same definitions in all shards.
 */
export class IndexCatalog {
  /**
   * Called after each change, within `apply` or while a checkpoint is loaded. A listener must not
   * throw or look up a key.
   */
  readonly onChanged = hook();
  readonly #host: IndexCatalogHost;
  readonly #flushes: KeyObserver = {
    keysCleared: (db) => {
      if (db === null || db === 0) this.#commit({ indexes: [], aliases: [] });
    },
  };
  #current = emptyCatalog;
  #byName = new Map<string, StoredIndex>();

  constructor(host: IndexCatalogHost) {
    this.#host = host;
  }

  /** An index that a frame does not concern stays the same object. */
  get current(): StoredCatalog {
    return this.#current;
  }

  get version(): number {
    return this.#current.version;
  }

  get isCopy(): boolean {
    return this.#host.isCopy;
  }

  /** Returns the index with this name or alias. */
  find(name: string): StoredIndex | undefined {
    return this.#byName.get(name);
  }

  create(name: string, args: readonly string[]): CatalogOutcome {
    const { indexes, version } = this.#current;
    if (this.#byName.has(name)) return 'exists';
    if (name.length > catalogLimits.nameBytes) return 'longName';
    if (indexes.length >= catalogLimits.indexes) return 'manyIndexes';
    return this.#grow({ indexes: [...indexes, { name, serial: version + 1, args, centres: [] }] });
  }

  alter(name: string, serial: number, args: readonly string[]): CatalogOutcome {
    return this.#change(name, serial, (index) => ({ ...index, serial: this.version + 1, args }));
  }

  /** Before the seventh revision, the first centre of a field stays. */
  setCentre(name: string, serial: number, field: string, centre: string): CatalogOutcome {
    return this.#change(name, serial, (index) => {
      const last = index.centres.findLast(([other]) => other === field);
      const isFinal = last !== undefined && this.#host.keyspace.revision < revision.seventh;
      if (isFinal || last?.[1] === centre) return index;
      const centres = index.centres.map((one) => (one === last ? ([field, ''] as const) : one));
      centres.push([field, centre]);
      if (last === undefined || centres.length <= catalogLimits.centres)
        return { ...index, centres };
      // Only a new build can take a shorter list.
      return {
        ...index,
        serial: this.version + 1,
        centres: centres.filter(([, one]) => one !== ''),
      };
    });
  }

  addSynonyms(
    name: string,
    serial: number,
    group: string,
    words: readonly string[],
  ): CatalogOutcome {
    const former = this.find(name)?.synonyms ?? [];
    const synonyms = withSynonyms(former, group, words);
    if (!fitSynonymLimits(synonyms)) return 'manySynonyms';
    return this.#change(name, serial, (index) =>
      synonyms === former ? index : { ...index, synonyms },
    );
  }

  /** Its aliases go with it. @param serial 0 stands for any */
  drop(name: string, serial: number): CatalogOutcome {
    const index = this.find(name);
    if (index === undefined) return 'noIndex';
    if (serial !== 0 && serial !== index.serial) return 'changed';
    const { indexes, aliases } = this.#current;
    return this.#commit({
      indexes: indexes.filter((one) => one !== index),
      aliases: aliases.filter(([, target]) => target !== index.name),
    });
  }

  setAlias(alias: string, name: string, mayExist: boolean): CatalogOutcome {
    if (this.find(name)?.name !== name) return 'noIndex';
    const named = this.find(alias);
    if (named?.name === alias) return 'aliasIsIndex';
    if (named !== undefined && !mayExist) return 'aliasExists';
    if (alias.length > catalogLimits.nameBytes) return 'longName';
    const others = this.#aliasesWithout(alias);
    if (others.length >= catalogLimits.aliases) return 'manyAliases';
    return this.#grow({ aliases: [...others, [alias, name]] });
  }

  deleteAlias(alias: string): CatalogOutcome {
    const aliases = this.#aliasesWithout(alias);
    return aliases.length === this.#current.aliases.length ? 'noAlias' : this.#commit({ aliases });
  }

  /** Replaces all definitions. An index with the same arguments stays, and is not built again. */
  define({ indexes, aliases }: IndexDefinitions): CatalogOutcome {
    if (this.isCopy) return 'copy';
    if (indexes.length > catalogLimits.indexes) return 'manyIndexes';
    if (aliases.length > catalogLimits.aliases) return 'manyAliases';
    const names = [...indexes.map(({ name }) => name), ...aliases.map(([alias]) => alias)];
    if (names.some((name) => name.length > catalogLimits.nameBytes)) return 'longName';
    if (!indexes.every(({ synonyms = [] }) => fitSynonymLimits(synonyms))) return 'manySynonyms';
    const serial = this.version + 1;
    const stored = indexes.map(({ name, args, synonyms }): StoredIndex => {
      const index = this.find(name);
      const isSame = index?.name === name && JSON.stringify(index.args) === JSON.stringify(args);
      const stays = isSame && startsWith(synonyms ?? [], index.synonyms ?? []);
      const base = stays ? index : { name, serial, args, centres: [] };
      return synonyms === undefined ? base : { ...base, synonyms };
    });
    return this.#grow({ indexes: stored, aliases });
  }

  /** Takes the catalog of shard 0, unless this shard has that version or a later one. */
  adopt(catalog: StoredCatalog): void {
    if (this.isCopy && catalog.version > this.version) this.replaceWith(catalog);
  }

  /** The state for a checkpoint. The version outlasts the last index, because shards compare it. */
  stored(): StoredCatalog | null {
    return this.version === 0 ? null : this.#current;
  }

  replaceWith(stored: StoredCatalog | null): void {
    const { keyspace, features } = this.#host;
    const { version, indexes, aliases } = stored ?? emptyCatalog;
    this.#current = { version, indexes, aliases };
    this.#byName = new Map(indexes.map((index) => [index.name, index]));
    for (const [alias, name] of aliases) this.#byName.set(alias, this.find(name) as StoredIndex);
    // A release without the feature then refuses the checkpoints, and cannot become a member.
    if (version > 0) features.enable(['indexes']);
    if (indexes.length > 0 && !this.isCopy) keyspace.addKeyObserver(this.#flushes);
    else keyspace.removeKeyObserver(this.#flushes);
    this.onChanged.emit();
  }

  #aliasesWithout(alias: string): StoredCatalog['aliases'] {
    return this.#current.aliases.filter(([other]) => other !== alias);
  }

  #change(name: string, serial: number, change: (index: StoredIndex) => StoredIndex) {
    const index = this.find(name);
    if (index === undefined) return 'noIndex';
    if (index.serial !== serial) return 'changed';
    const changed = change(index);
    if (changed === index) return 'done';
    const { indexes } = this.#current;
    return this.#grow({ indexes: indexes.map((one) => (one === index ? changed : one)) });
  }

  #grow(parts: Partial<StoredCatalog>): CatalogOutcome {
    const { indexes, aliases } = { ...this.#current, ...parts };
    // The first sum keeps the text within the limit of a string.
    const plainBytes = indexes.flatMap(({ args }) => args).reduce((n, arg) => n + arg.length, 0);
    const fits =
      plainBytes <= catalogLimits.bytes &&
      JSON.stringify([indexes, aliases]).length <= catalogLimits.bytes;
    return fits ? this.#commit(parts) : 'full';
  }

  #commit(parts: Partial<StoredCatalog>): 'done' {
    this.replaceWith({ ...this.#current, ...parts, version: this.version + 1 });
    return 'done';
  }
}

function startsWith(all: Synonyms, first: Synonyms): boolean {
  return first.every(([word, group], i) => all[i]?.[0] === word && all[i][1] === group);
}
