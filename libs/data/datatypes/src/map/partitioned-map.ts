import { mapBytes, mapPlaceBytes, objectBytes } from '../memory/heap-bytes.ts';
import { untracked } from '../part/part.ts';
import type { Part, PartedValue, PartTracker } from '../part/part.ts';
import {
  cursorEnd,
  cursorOf,
  hash32,
  pageEnd,
  partAtCursor,
  partIndex,
  powerOfTwoUpTo,
} from './linear-hashing.ts';
import { MapPart } from './map-part.ts';
import type { EntriesPart } from './map-part.ts';

/**
 * A map with several parts grows by one part when its parts hold more entries than this on average.
 */
export const partEntriesMax = 512;
/**
 * The map shrinks by one part below this average. A quarter of the maximum, so that small changes
 * of the size do not split and merge repeatedly.
 */
export const partEntriesMin = partEntriesMax / 4;

/** Memory of a part without the places of its table. */
const partBytes = objectBytes(7) + mapBytes(4) - 4 * mapPlaceBytes;
/**
 * The tables of a large map all double at about the same size. Counting a little less keeps a node
 * from refusing at that size what it has room for, and stays within the margin of its limit.
 */
const largePlaceBytes = Math.ceil(0.9 * mapPlaceBytes);

/** One page of `PartitionedMap.scan`. */
export interface MapPage<V> {
  /** The cursor for the next call; 0 at the end. */
  readonly next: number;
  readonly entries: readonly MapEntry<V>[];
}

export type MapEntry<V> = readonly [key: string, value: V];

/**
 * A map with byte strings as keys. A small one is a single JavaScript Map and iterates in insertion
 * order. A large one is spread over many Maps by linear hashing (see `linear-hashing.ts`).
 *
 * It grows and shrinks by one part at a time, so no single change is slow. A part is also the unit
 * for scans and for writing a large collection in pieces. Iteration goes part by part, in insertion
 * order within each. The order depends only on the sequence of changes, so it is the same on every
 * node.
 */
export class PartitionedMap<V> implements PartedValue {
  private first: EntriesPart<V>;
  /** All parts if there are several; null while there is only the first. */
  private several: EntriesPart<V>[] | null;
  private total: number;
  /** The sum of `MapPart.places`. */
  private places = 0;
  private tracker: PartTracker = untracked;

  /** @param first an empty first part */
  constructor(first: EntriesPart<V> = new MapPart<V>(0)) {
    this.first = first;
    // With initializers, V8 would deoptimize all readers when the first map splits.
    this.several = null;
    this.total = 0;
  }

  get size(): number {
    return this.several === null ? this.first.size : this.total;
  }

  /** Number of parts. */
  get partCount(): number {
    return this.several === null ? 1 : this.several.length;
  }

  /** Memory of the parts without keys and values. An entry takes one to four places in them. */
  get tableBytes(): number {
    const placeBytes = this.several === null ? mapPlaceBytes : largePlaceBytes;
    return this.partCount * partBytes + this.places * placeBytes;
  }

  get(key: string): V | undefined {
    return this.partOf(key).get(key);
  }

  has(key: string): boolean {
    return this.partOf(key).has(key);
  }

  /**
   * Inserts or replaces a value. Returns true if the key is new. A replaced entry keeps its
   * position.
   */
  set(key: string, value: V): boolean {
    return this.exchange(key, value) === undefined;
  }

  /**
   * Inserts or replaces a value. Returns the previous value, or undefined if the key is new. A
   * replaced entry keeps its position.
   */
  exchange(key: string, value: V): V | undefined {
    const part = this.partOf(key);
    if (part.epoch !== this.tracker.epoch) this.tracker.touch(this, part);
    const before = part.get(key);
    part.set(key, value);
    if (before !== undefined) return before;
    if (this.several !== null) this.total++;
    this.places += part.added?.() ?? 0;
    if (this.size > this.partCount * partEntriesMax) this.split();
    return undefined;
  }

  /** Returns true if the key existed. */
  delete(key: string): boolean {
    return this.takeOut(key) !== undefined;
  }

  /** Deletes an entry and returns its value; undefined if it did not exist. */
  takeOut(key: string): V | undefined {
    const part = this.partOf(key);
    const value = part.get(key);
    if (value === undefined) return undefined;
    if (part.epoch !== this.tracker.epoch) this.tracker.touch(this, part);
    part.delete(key);
    this.places += part.deleted?.() ?? 0;
    if (this.several !== null) {
      this.total--;
      if (this.total < this.several.length * partEntriesMin) this.merge(this.several);
    }
    return value;
  }

  /** Whether a tracker follows this map. */
  get isTracked(): boolean {
    return this.tracker !== untracked;
  }

  /** Reports changes of this map to a tracker from now on. */
  trackBy(tracker: PartTracker): void {
    this.tracker = tracker;
  }

  /** The part that holds the key, or would hold it. */
  partOf(key: string): EntriesPart<V> {
    return this.several === null ? this.first : this.partOfSeveral(key, this.several);
  }

  /** The current parts by number. */
  parts(): readonly EntriesPart<V>[] {
    return this.several === null ? [this.first] : this.several.slice();
  }

  /** The part with this number, if it exists. */
  partAt(index: number): EntriesPart<V> | undefined {
    return this.several === null ? (index === 0 ? this.first : undefined) : this.several[index];
  }

  /** An independent copy of a part's entries in one array: key, value, key, value and so on. */
  contentOf(part: Part): readonly unknown[] {
    const content: unknown[] = [];
    for (const [key, value] of part as EntriesPart<V>) content.push(key, value);
    return content;
  }

  /**
   * Replaces everything with these parts. Throws a RangeError unless they are numbered from 0
   * without a gap.
   */
  protected takeParts(parts: readonly EntriesPart<V>[]): void {
    if (parts.length === 0 || parts.some((part, i) => part?.index !== i)) {
      throw new RangeError('a part is missing');
    }
    this.first = parts[0] as EntriesPart<V>;
    this.several = parts.length === 1 ? null : parts.slice();
    this.total = parts.reduce((sum, part) => sum + part.size, 0);
    this.countPlaces(parts);
  }

  /** Calls back for every entry. The map must not change meanwhile. */
  forEach(visit: (value: V, key: string) => void): void {
    for (const part of this.parts()) part.forEach(visit);
  }

  /** All entries in iteration order. The map must not change meanwhile. */
  *entries(): Generator<MapEntry<V>, void, undefined> {
    for (const part of this.parts()) yield* part;
  }

  /**
   * The entries at these positions of the iteration order. `positions` must ascend and be in [0,
   * size). It takes one step per part, plus at most the entries of one part per position.
   */
  entriesAt(positions: readonly number[]): MapEntry<V>[] {
    const found: MapEntry<V>[] = [];
    let wanted = positions[0];
    let partStart = 0;
    for (const part of this.parts()) {
      if (wanted === undefined) break;
      if (wanted < partStart + part.size) {
        let position = partStart;
        for (const entry of part) {
          while (wanted === position) {
            found.push(entry);
            wanted = positions[found.length];
          }
          position++;
        }
      }
      partStart += part.size;
    }
    return found;
  }

  /**
   * Returns the page of a scan that starts at `cursor`, an integer from 0. A page has at least
   * `count` entries unless the scan ends. No state is kept between pages, and every full scan
   * returns each entry that exists throughout. A map with a single part is always returned whole,
   * as Redis does with its small encodings.
   */
  scan(cursor: number, count: number): MapPage<V> {
    const entries: MapEntry<V>[] = [];
    const parts = this.several;
    if (parts === null) {
      this.first.forEach((value, key) => entries.push([key, value]));
      return { next: 0, entries };
    }
    let position = cursor;
    while (position < cursorEnd && entries.length < count) {
      position = scanPart(parts, position, count - entries.length, entries);
    }
    return { next: position < cursorEnd ? position : 0, entries };
  }

  /** Must be called before a part changes in a way that only a subclass knows. */
  protected willChange(part: Part): void {
    if (part.epoch !== this.tracker.epoch) this.tracker.touch(this, part);
  }

  /**
   * Replaces the only part with one of another form and the same entries. The part must already be
   * reported as changing.
   */
  protected replaceFirst(part: EntriesPart<V>): void {
    part.epoch = this.first.epoch;
    this.first = part;
    this.countPlaces([part]);
  }

  /** Copies another map: same entries, same order, shared values. */
  protected copyFrom(other: PartitionedMap<V>): void {
    this.takeParts(
      other.parts().map((part) => {
        const copy = new MapPart<V>(part.index);
        for (const [key, value] of part) copy.set(key, value);
        return copy;
      }),
    );
  }

  private countPlaces(parts: readonly EntriesPart<V>[]): void {
    this.places = 0;
    for (const part of parts) {
      if (!(part instanceof MapPart)) continue;
      part.filled();
      this.places += part.places;
    }
  }

  private partOfSeveral(key: string, parts: readonly EntriesPart<V>[]): EntriesPart<V> {
    return parts[partIndex(hash32(key), parts.length)] as EntriesPart<V>;
  }

  protected split(): void {
    const parts = this.several ?? [this.first];
    const count = parts.length;
    const half = powerOfTwoUpTo(count);
    const source = parts[count - half] as MapPart<V>;
    if (source.epoch !== this.tracker.epoch) this.tracker.touch(this, source);
    const target = new MapPart<V>(count);
    if (target.epoch !== this.tracker.epoch) this.tracker.touch(this, target);
    // Deleting half of the entries would leave the source a table of twice the size.
    const kept: (string | V)[] = [];
    source.forEach((value, key) => {
      if ((hash32(key) & half) === 0) kept.push(key, value);
      else target.set(key, value);
    });
    source.clear();
    for (let at = 0; at < kept.length; at += 2) source.set(kept[at] as string, kept[at + 1] as V);
    this.places += source.filled() + target.filled();
    if (this.several === null) this.total = source.size + target.size;
    parts.push(target);
    this.several = parts;
  }

  private merge(parts: EntriesPart<V>[]): void {
    const index = parts.length - 1;
    const source = parts[index] as MapPart<V>;
    const target = parts[index - powerOfTwoUpTo(index)] as MapPart<V>;
    if (source.epoch !== this.tracker.epoch) this.tracker.touch(this, source);
    if (target.epoch !== this.tracker.epoch) this.tracker.touch(this, target);
    parts.pop();
    for (const [key, value] of source) target.set(key, value);
    this.places += target.added() - source.places;
    source.retired = this.tracker.epoch;
    if (index === 1) this.several = null;
  }
}

/**
 * Adds the entries of the part that contains `position`, from there on: all of them if there are at
 * most `count`, else the first ones in cursor order. Returns the cursor after the last one. Entries
 * with equal hashes stay together.
 */
function scanPart<V>(
  parts: readonly EntriesPart<V>[],
  position: number,
  count: number,
  found: MapEntry<V>[],
): number {
  const index = partAtCursor(position, parts.length);
  const part = parts[index] as EntriesPart<V>;
  const places = Uint32Array.from(part.keys(), cursorOf);
  const { last, next } = pageEnd(places, position, count, index, parts.length);
  let i = 0;
  for (const entry of part) {
    const place = places[i++] as number;
    if (place >= position && place <= last) found.push(entry);
  }
  return next;
}
