import {
  cursorEnd,
  hash32,
  partAtCursor,
  partIndex,
  powerOfTwoUpTo,
  rangeEnd,
  rangeStart,
} from '../map/linear-hashing.ts';
import type { Page } from '../map/map-part.ts';
import { partEntriesMax, partEntriesMin } from '../map/partitioned-map.ts';
import { areas } from './element-store.ts';
import type { ElementStore } from './element-store.ts';
import { ElementTree } from './element-tree.ts';
import type { NameEntry, NameIndex } from './name-index.ts';

/** The listing of a part keeps no longer name, because the part may not fit into memory. */
const listedNameMax = 2048;

/** An entry of a part. Without `entry`, it must be read again. */
interface Listed {
  readonly rank: number;
  readonly cursor: number;
  readonly entry: NameEntry | null;
}

/**
 * Gives the fields of an index the order that they have in a `PartitionedMap`: part by part, and in
 * the order of insertion within each. A part is a range of cursors, so a split moves no record. The
 * number of an entry is its rank within its part, and a tree has the size of each part.
 */
export class HashParts {
  size = 0;
  private readonly store: ElementStore;
  private readonly names: NameIndex;
  private readonly sizes: ElementTree;
  private lastRank = 0;

  constructor(store: ElementStore, names: NameIndex) {
    this.store = store;
    this.names = names;
    this.sizes = new ElementTree(store, areas.order, false);
  }

  get count(): number {
    return this.sizes.size;
  }

  get figures(): number[] {
    return [this.size, this.lastRank, ...this.sizes.figures];
  }

  restore(next: () => number): void {
    this.size = next();
    this.lastRank = next();
    this.sizes.restore(next);
  }

  /** A rank behind all others. */
  takeRank(): number {
    return ++this.lastRank;
  }

  /** The index has got the fields of a further part. */
  append(size: number): void {
    this.sizes.append('', size);
    this.size += size;
  }

  /** The index has got a new field. */
  added(field: string): void {
    this.resize(this.partOf(field), 1);
    if (++this.size > this.count * partEntriesMax) this.split();
  }

  /** The index has lost a field. */
  removed(field: string): void {
    this.resize(this.partOf(field), -1);
    if (--this.size < this.count * partEntriesMin && this.count > 1) this.merge();
  }

  partOf(field: string): number {
    return partIndex(hash32(field), this.count);
  }

  allSizes(): number[] {
    const sizes: number[] = [];
    this.sizes.forRange(0, this.count, (_, size) => sizes.push(size));
    return sizes;
  }

  /** The entries of a part in their order. */
  *entriesOf(part: number): Generator<NameEntry, void, undefined> {
    for (const listed of this.list(part)) yield this.entryOf(listed);
  }

  /** Works like `PartitionedMap.entriesAt`. */
  entriesAt(positions: readonly number[]): NameEntry[] {
    const found: NameEntry[] = [];
    let part = 0;
    let start = 0;
    this.sizes.forRange(0, this.count, (_, size) => {
      let listed: Listed[] | undefined;
      while ((positions[found.length] ?? Infinity) < start + size) {
        const one = (listed ??= this.list(part))[(positions[found.length] as number) - start];
        found.push(this.entryOf(one));
      }
      part++;
      start += size;
    });
    return found;
  }

  /** Works like `PartitionedMap.scan`. */
  scan(cursor: number, count: number): Page<NameEntry> {
    if (this.count === 1) return { next: 0, entries: [...this.entriesOf(0)] };
    const entries: NameEntry[] = [];
    let position = cursor;
    while (position < cursorEnd && entries.length < count) {
      const end = rangeEnd(partAtCursor(position, this.count), this.count);
      const page = this.names.page(position, count - entries.length, end);
      for (const entry of page.entries.toSorted((a, b) => a.number - b.number)) entries.push(entry);
      position = page.next;
    }
    return { next: position < cursorEnd ? position : 0, entries };
  }

  private list(part: number): Listed[] {
    const listed: Listed[] = [];
    const end = rangeEnd(part, this.count);
    this.names.scan(rangeStart(part), (entry, cursor) => {
      if (cursor >= end) return false;
      const kept = entry.name.length > listedNameMax ? null : entry;
      return listed.push({ rank: entry.number, cursor, entry: kept }) > 0;
    });
    return listed.sort((a, b) => a.rank - b.rank);
  }

  private entryOf(listed: Listed | undefined): NameEntry {
    let found = listed?.entry ?? null;
    if (listed !== undefined && found === null) {
      this.names.scan(listed.cursor, (entry, cursor) => {
        if (entry.number === listed.rank) found = entry;
        return found === null && cursor === listed.cursor;
      });
    }
    if (found === null) throw this.store.missing('a field');
    return found;
  }

  private resize(part: number, by: number): void {
    this.sizes.replace(part, '', this.sizes.at(part)[1] + by);
  }

  split(): void {
    const { count } = this;
    const moved = this.names.count(rangeStart(count), rangeEnd(count, count + 1));
    this.resize(count - powerOfTwoUpTo(count), -moved);
    this.sizes.append('', moved);
  }

  /** The fields of the last part go behind those of another. */
  private merge(): void {
    const last = this.count - 1;
    for (const entry of this.entriesOf(last)) this.names.put({ ...entry, number: this.takeRank() });
    this.sizes.removeRange(last, 1, (_, size) => this.resize(last - powerOfTwoUpTo(last), size));
  }
}
