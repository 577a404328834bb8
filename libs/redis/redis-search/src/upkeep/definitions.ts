import { VisibleHash } from '@kiwi/datatypes';
import { sumOf } from '@kiwi/kernel';
import { allOf, heldValue, prefetchWithValue } from '@kiwi/keyspace';
import type { Database, Keyspace, Prefetch, ReadonlyValue } from '@kiwi/keyspace';
import { parseDefinition } from '@kiwi/search';
import type { IndexDefinition } from '@kiwi/search';
import type { StoredCatalog, StoredIndex } from '@kiwi/state-machine';

const parsed = new WeakMap<StoredIndex['args'], IndexDefinition>();
const completed = new WeakMap<StoredIndex, IndexDefinition>();
const measured = new WeakMap<StoredCatalog, number>();
const synonymBytes = 350;

/** Throws a `CommandError` if this release does not understand the definition. */
export function definitionOf(stored: StoredIndex): IndexDefinition {
  if (stored.synonyms === undefined) return schemaOf(stored);
  let definition = completed.get(stored);
  if (definition === undefined) {
    const synonyms = new Map<string, string[]>();
    for (const [word, group] of stored.synonyms) synonyms.getOrInsert(word, []).push(group);
    completed.set(stored, (definition = { ...schemaOf(stored), synonyms }));
  }
  return definition;
}

/** The memory of all synonyms, with the tables that queries derive from them. */
export function synonymBytesOf(catalog: StoredCatalog): number {
  let bytes = measured.get(catalog);
  if (bytes === undefined) {
    bytes = sumOf(catalog.indexes, ({ synonyms = [] }) =>
      sumOf(synonyms, ([word, group]) => synonymBytes + word.length + group.length),
    );
    measured.set(catalog, bytes);
  }
  return bytes;
}

/** Works like {@link definitionOf}, but leaves the synonyms out. */
export function schemaOf({ name, args }: StoredIndex): IndexDefinition {
  let definition = parsed.get(args);
  if (definition?.name !== name) parsed.set(args, (definition = parseDefinition(name, args)));
  return definition;
}

/** Indexes cover database 0. */
export function indexedDatabase({ databases }: Keyspace): Database {
  return databases[0] as Database;
}

/** Starts reading the values of these keys from disk, or of as many as the cache can keep. */
export function prefetchValues(keyspace: Keyspace, keys: readonly string[]): Prefetch {
  if (keyspace.disk === null) return null;
  const reads = keys
    .slice(0, keyspace.disk.records.prefetchesMax)
    .map((key) => prefetchWithValue(indexedDatabase(keyspace), key));
  return allOf(reads.filter((read) => read !== null));
}

/** What an index sees of a key at one time. */
export interface Sight {
  /** It is null if the key is missing, has another type, or is due. */
  readonly value: ReadonlyValue | null;
  /** The sight may change at this time without a write. It is Infinity without a deadline. */
  readonly untilMs: number;
  /** Whether a deadline hides something that the log has not deleted yet. */
  readonly hidesAny: boolean;
}

const nothing: Sight = { value: null, untilMs: Infinity, hidesAny: false };
const overdue: Sight = { ...nothing, hidesAny: true };

/** The last two arguments are those of {@link heldValue}. */
export function sightOf(
  keyspace: Keyspace,
  { keyType }: IndexDefinition,
  key: string,
  timeMs: number,
  isCached = false,
  isBorrowed = false,
): Sight {
  const type = keyType === 'HASH' ? 'hash' : 'ReJSON-RL';
  const held = heldValue(indexedDatabase(keyspace), key, type, isCached, isBorrowed);
  if (held === null) return nothing;
  const { value } = held;
  const untilMs = held.deadlineMs ?? Infinity;
  if (untilMs <= timeMs) return overdue;
  if (typeof value !== 'object' || value.type !== 'hash')
    return { value, untilMs, hidesAny: false };
  if (value.firstDeadline > timeMs) {
    return { value, untilMs: Math.min(untilMs, value.firstDeadline), hidesAny: false };
  }
  const visible = new VisibleHash(value, timeMs);
  // A hash tells only its first deadline, so the next one may be at any time.
  return visible.size === 0 ? overdue : { value: visible, untilMs: timeMs + 1, hidesAny: true };
}
