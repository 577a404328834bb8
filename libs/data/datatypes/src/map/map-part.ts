import { tablePlaces } from '../memory/heap-bytes.ts';
import type { Part } from '../part/part.ts';
import { cursorEnd, cursorOf } from './linear-hashing.ts';
import { NameMap } from './name-map.ts';

/** Entries of a `PartitionedMap` in insertion order, with the methods of a Map. */
export interface EntriesPart<V> extends Part, Iterable<[string, V]> {
  readonly index: number;
  captured: readonly (V | string)[] | null;
  /**
   * The tracker records here the epoch in which this part was merged into another; 0 while it
   * exists.
   */
  retired: number;
  readonly size: number;
  get(key: string): V | undefined;
  has(key: string): boolean;
  set(key: string, value: V): this;
  delete(key: string): boolean;
  forEach(visit: (value: V, key: string) => void): void;
  keys(): Iterable<string>;
  /** Only a part with a table has these; see {@link MapPart}. */
  added?(): number;
  deleted?(): number;
}

/**
 * One part of a `PartitionedMap`. It is a Map itself, so access to an entry is as fast as with a
 * plain Map. It keeps its number for life.
 */
export class MapPart<V> extends NameMap<V> implements EntriesPart<V> {
  readonly index: number;
  epoch = 0;
  captured: readonly (V | string)[] | null = null;
  /**
   * The tracker records here the epoch in which this part was merged into another; 0 while it
   * exists.
   */
  retired = 0;
  /** The size of the engine's table, as far as it has been counted. */
  places = 0;
  /** A deleted entry keeps its place until the engine builds a new table. */
  private holes = 0;

  constructor(index: number) {
    super();
    this.index = index;
  }

  /** Follows V8's rules after entries were added, and returns the change of `places`. */
  added(): number {
    const { size, places, holes } = this;
    if (size + holes <= places) return 0;
    return this.resize(Math.max(tablePlaces(size), 2 * holes >= places ? places : 2 * places));
  }

  /** The same after one entry was deleted. */
  deleted(): number {
    const { size, places } = this;
    this.holes++;
    return 4 * size < places ? this.resize(tablePlaces(places / 2)) : 0;
  }

  /** The same after the part was filled from nothing. */
  filled(): number {
    return this.resize(tablePlaces(this.size));
  }

  private resize(places: number): number {
    const change = places - this.places;
    this.places = places;
    this.holes = 0;
    return change;
  }
}

/** One page of a scan. */
export interface Page<E> {
  /** The cursor for the next call; 0 at the end. */
  readonly next: number;
  readonly entries: readonly E[];
}

/**
 * A page of `count` elements in cursor order, or of more if their hashes are equal. The page and
 * its cursor depend on the elements alone, not on the parts that hold them.
 *
 * @param scan returns at least that many elements from the cursor on, or all that remain, or the
 *   whole collection. The page keeps their order.
 */
export function countedPage<E>(
  scan: (cursor: number, count: number) => Page<E>,
  nameOf: (element: E) => string,
  cursor: number,
  count: number,
): Page<E> {
  // One more element shows whether the scan goes on.
  const { next, entries } = scan(cursor, count + 1);
  const places = Uint32Array.from(entries, (entry) => cursorOf(nameOf(entry)));
  const ahead = places.filter((place) => place >= cursor).sort();
  const isCut = ahead.length > count;
  const last = isCut ? (ahead[count - 1] as number) : cursorEnd;
  return {
    next: isCut ? (last + 1) % cursorEnd : next,
    entries: entries.filter(
      (_, i) => (places[i] as number) >= cursor && (places[i] as number) <= last,
    ),
  };
}
