import type { Part } from '../part/part.ts';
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

  constructor(index: number) {
    super();
    this.index = index;
  }
}
