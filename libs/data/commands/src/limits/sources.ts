import { isIndexedCollection } from '@kiwi/keyspace';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import type { CommandContext } from '../table/command.ts';

/** With data on disk, a command holds sources up to this share of the budget until its end. */
const heldShare = 1 / 4;
/** So much of a source is gathered at a time, to be looked up in those that are not held. */
export const batchBytes = 32 * 1024 * 1024;

/** One of the keys that a command combines. */
export interface Source<Value> {
  readonly key: string;
  /** The number of its elements or bytes. */
  readonly size: number;
  /** Otherwise {@link value} may read it from disk again, so use one such source at a time. */
  readonly isHeld: boolean;
  value(): Value;
}

/** How a command sees the values of its sources. */
export interface SourceKind<Value> {
  /** Throws WRONGTYPE for another type. It is given undefined for a missing key. */
  from(value: ReadonlyValue | undefined): Value;
  sizeOf(value: Value): number;
}

/**
 * Looks up all sources and checks their types. Together they may be larger than memory, so it holds
 * only the first ones. Which are held depends on the node, so it must not affect the result.
 */
export function sourcesAt<Value>(
  { db, keyspace }: CommandContext,
  keys: readonly string[],
  kind: SourceKind<Value>,
): Source<Value>[] {
  let capacity = keyspace.disk === null ? Infinity : keyspace.disk.cachedHeapBytesMax * heldShare;
  return keys.map((key) => {
    const found = db.lookup(key);
    const value = kind.from(found);
    const size = kind.sizeOf(value);
    const bytes = bytesOf(found);
    if (bytes > capacity) return reloaded(db, key, size, kind);
    capacity -= bytes;
    return { key, size, isHeld: true, value: () => value };
  });
}

/** A function of its own, because a closure keeps all variables of its scope alive. */
function reloaded<Value>(
  db: Database,
  key: string,
  size: number,
  kind: SourceKind<Value>,
): Source<Value> {
  return { key, size, isHeld: false, value: () => kind.from(db.peek(key)) };
}

function bytesOf(value: ReadonlyValue | undefined): number {
  if (isIndexedCollection(value)) return 0;
  if (typeof value === 'object') return value.memoryBytes;
  return typeof value === 'string' ? value.length : 0;
}

export function heldValues<Value>(sources: readonly Source<Value>[]): Value[] {
  return sources.filter(({ isHeld }) => isHeld).map((source) => source.value());
}
