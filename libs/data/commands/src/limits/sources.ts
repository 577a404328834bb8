import { NameMap } from '@kiwi/datatypes';
import { isIndexedCollection } from '@kiwi/keyspace';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import type { CommandContext } from '../table/command-context.ts';

/** With data on disk, a command holds sources up to this share of the budget until its end. */
const heldShare = 1 / 4;
/** A value of up to this size may be a copy of a packed one, which adds to the heap. */
export const copyBytesMax = 16 * 1024;
const heldCopiesBytesMax = 16 * 1024 * 1024;
/** So much of a source is gathered at a time, to be looked up in those that are not held. */
export const batchBytes = 32 * 1024 * 1024;

/** One of the keys that a command combines. */
export interface Source<Value> {
  readonly key: string;
  /** The number of its elements or bytes. */
  readonly size: number;
  /** Its memory on this node. It may choose an algorithm, but must not affect a result. */
  readonly bytes: number;
  /** Otherwise {@link value} may load or unpack it again, so use one such source at a time. */
  readonly isHeld: boolean;
  value(): Value;
}

/** How a command sees the values of its sources. */
export interface SourceKind<Value> {
  /** Throws WRONGTYPE for another type. It is given undefined for a missing key. */
  from(value: ReadonlyValue | undefined): Value;
  sizeOf(value: Value, key: string): number;
}

/**
 * Looks up all sources and checks their types. Together they may be larger than memory, so it holds
 * only the first ones. Which are held depends on the node, so it must not affect the result.
 * A key that is named again gives the same object.
 */
export function sourcesAt<Value>(
  { db, keyspace }: CommandContext,
  keys: readonly string[],
  kind: SourceKind<Value>,
): Source<Value>[] {
  let capacity = keyspace.disk === null ? Infinity : keyspace.disk.cachedHeapBytesMax * heldShare;
  let copiesCapacity = heldCopiesBytesMax;
  const sourceAt = (key: string): Source<Value> => {
    const found = db.lookup(key);
    const value = kind.from(found);
    const size = kind.sizeOf(value, key);
    const bytes = bytesOf(found);
    const heldBytes = isIndexedCollection(found) ? 0 : bytes;
    const copyBytes = heldBytes <= copyBytesMax ? heldBytes : 0;
    if (heldBytes > capacity || copyBytes > copiesCapacity)
      return reloaded(db, { key, size, bytes }, kind);
    capacity -= heldBytes;
    copiesCapacity -= copyBytes;
    return { key, size, bytes, isHeld: true, value: () => value };
  };
  const known = new NameMap<Source<Value>>();
  return keys.map((key) => {
    let source = known.get(key);
    if (source === undefined) known.set(key, (source = sourceAt(key)));
    else db.touch(key);
    return source;
  });
}

/** A function of its own, because a closure keeps all variables of its scope alive. */
function reloaded<Value>(
  db: Database,
  { key, size, bytes }: Pick<Source<Value>, 'key' | 'size' | 'bytes'>,
  kind: SourceKind<Value>,
): Source<Value> {
  return { key, size, bytes, isHeld: false, value: () => kind.from(db.peek(key)) };
}

function bytesOf(value: ReadonlyValue | undefined): number {
  if (typeof value === 'object') return value.memoryBytes;
  return typeof value === 'string' ? value.length : 0;
}

/** Each source once, in the order in which they first come. */
export function distinct<Value>(sources: readonly Source<Value>[]): Source<Value>[] {
  return [...new Set(sources)];
}

/** How often each source comes. */
export function timesNamed<Value>(sources: readonly Source<Value>[]): Map<Source<Value>, number> {
  const times = new Map<Source<Value>, number>();
  for (const source of sources) times.set(source, (times.get(source) ?? 0) + 1);
  return times;
}

export function heldValues<Value>(sources: readonly Source<Value>[]): Value[] {
  return sources.filter(({ isHeld }) => isHeld).map((source) => source.value());
}
