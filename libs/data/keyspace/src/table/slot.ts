import { hash32, partIndex, powerOfTwoUpTo } from '@kiwi/datatypes';
import type { Part, PartOwner } from '@kiwi/datatypes';
import { SlotPart } from './slot-part.ts';
import type { Table } from './table.ts';
import type { LargeString } from './written-pages.ts';

/** A slot grows by one part when its parts hold more keys than this on average. */
const partKeysMax = 512;
/**
 * A slot shrinks by one part below this average. A quarter of the maximum, so that small changes of
 * the size do not split and merge repeatedly.
 */
const partKeysMin = partKeysMax / 4;

const nothing: readonly unknown[] = [];

/**
 * The keys of one hash slot that are in memory. It has one part while it is small, and grows by
 * linear hashing when many keys share a hash tag. Its parts are the units of checkpoints.
 */
export class Slot implements PartOwner {
  readonly table: Table;
  readonly index: number;
  /**
   * For each part, the large strings of its last page, so that unchanged ones are not written
   * again.
   */
  largeStrings: (Map<string, LargeString> | null)[] | null = null;
  // `private`, not `#private`: plain fields measure faster here.
  private first: SlotPart;
  /** All parts if there are several; null while there is only the first. */
  private several: SlotPart[] | null = null;
  private total = 0;

  constructor(table: Table, index: number) {
    this.table = table;
    this.index = index;
    this.first = new SlotPart(this, 0);
  }

  get size(): number {
    return this.several === null ? this.first.size : this.total;
  }

  get partCount(): number {
    return this.several === null ? 1 : this.several.length;
  }

  /**
   * Works like `SlotPart.add`, and tells the tracker. Call {@link grow} once the value is written.
   */
  add(
    key: string,
    hash: number,
    capacity: number,
    deadlineMs: number,
    firstDeadlineMs: number,
  ): void {
    const part = this.partOf(key);
    this.touch(part);
    part.add(key, hash, capacity, deadlineMs, firstDeadlineMs);
    if (this.several !== null) this.total++;
  }

  /** Adds a part if the slot needs one. The table's cursor is then no longer valid. */
  grow(): void {
    if (this.size > this.partCount * partKeysMax) this.split();
  }

  /** Removes the key at the table's cursor, after {@link willChange}. */
  remove(key: string): void {
    const part = this.partOf(key);
    part.remove();
    // Otherwise a large string would stay on the heap until the next checkpoint.
    this.largeStrings?.[part.index]?.delete(key);
    if (this.several === null) return;
    if (--this.total < this.several.length * partKeysMin) this.merge(this.several);
  }

  /** Must be called before the key at the table's cursor changes. */
  willChange(key: string): void {
    const { cursor, entries, directory, tracker } = this.table;
    const part = this.partOf(key);
    this.touch(part);
    if (part.undo !== null) part.undo.keep(entries, cursor.slab, cursor.at);
    else if (this.several === null) directory.permitChanges(this.index, tracker.epoch);
  }

  /** The part that holds the key, or would hold it. */
  partOf(key: string): SlotPart {
    const { several } = this;
    if (several === null) return this.first;
    return several[partIndex(hash32(key), several.length)] as SlotPart;
  }

  /** The current parts by number. */
  parts(): readonly SlotPart[] {
    return this.several === null ? [this.first] : this.several.slice();
  }

  /** The part with this number, if it exists. */
  partAt(index: number): SlotPart | undefined {
    return this.several === null ? (index === 0 ? this.first : undefined) : this.several[index];
  }

  /** The part preserves its content itself, until it is drawn. */
  contentOf(part: Part): readonly unknown[] {
    (part as SlotPart).beginUndo(this.table.tracker.copies);
    return nothing;
  }

  /**
   * Replaces everything with earlier parts. Throws a RangeError unless they are numbered from 0
   * without a gap.
   */
  restore(parts: readonly SlotPart[]): void {
    const [first] = parts;
    if (first === undefined || parts.some((part, i) => part?.index !== i)) {
      throw new RangeError('a part is missing');
    }
    this.first = first;
    this.several = parts.length === 1 ? null : parts.slice();
    this.total = parts.reduce((sum, part) => sum + part.size, 0);
    this.noteInDirectory();
  }

  /** Called after the hash table of one of its parts moved. */
  bucketsMoved(part: SlotPart): void {
    if (this.several === null && part === this.first) this.noteInDirectory();
  }

  private noteInDirectory(): void {
    const { first, several } = this;
    const { directory } = this.table;
    if (several === null) directory.note(this.index, first);
    else directory.noteSeveral(this.index);
  }

  private touch(part: SlotPart): void {
    const { tracker, stored } = this.table;
    // The checkpoints of a table on disk consist of its records.
    if (part.epoch !== tracker.epoch && stored === null) tracker.touch(this, part);
  }

  private split(): void {
    const parts = this.several ?? [this.first];
    const count = parts.length;
    const half = powerOfTwoUpTo(count);
    const source = parts[count - half] as SlotPart;
    this.touch(source);
    const target = new SlotPart(this, count);
    this.touch(target);
    target.takeFrom(source, (key) => (hash32(key) & half) !== 0);
    if (this.several === null) this.total = source.size + target.size;
    parts.push(target);
    this.several = parts;
    this.noteInDirectory();
  }

  private merge(parts: SlotPart[]): void {
    const index = parts.length - 1;
    const source = parts[index] as SlotPart;
    const target = parts[index - powerOfTwoUpTo(index)] as SlotPart;
    this.touch(source);
    this.touch(target);
    parts.pop();
    target.takeFrom(source, () => true);
    source.retired = this.table.tracker.epoch;
    if (index === 1) this.several = null;
    this.noteInDirectory();
  }
}
