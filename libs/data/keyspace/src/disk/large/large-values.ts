import { NameMap } from '@kiwi/datatypes';
import type { RecordStore, Section } from '@kiwi/runs';
import type { HeapValue } from '../../arena/heap-values.ts';
import { nominalValueBytes } from '../../table/table-memory.ts';
import { lengthOf, typeWithTag } from '../../types/value-types.ts';
import { firstFieldDeadline, isIndexedCollection, isPageable } from '../../value.ts';
import type { IndexedCollection, PageableCollection } from '../../value.ts';
import { partBytesOf } from '../format/key-record.ts';
import type { LargeReference } from '../format/key-record.ts';
import { partKey, partPlace } from '../format/sections.ts';
import type { SectionNames } from '../format/sections.ts';
import type { BusyOwner, BusyValues } from './busy-values.ts';
import type { ChangedParts, PartsHome } from './changed-parts.ts';
import { chunkCountFor, chunkPosition } from './directory.ts';
import { EarlyCopies } from './early-copies.ts';
import { elementPlaces, ElementRecords } from './element-records.ts';
import { HugeKeys } from './huge-keys.ts';
import { indexedCopy, isIndexed, shouldBeIndexed, shouldBeWhole } from './indexing.ts';
import { isPaged, PagedValue, shouldBePaged } from './paged-value.ts';
import type { Paging } from './paged-value.ts';
import { partCountOf, readLargeValue, tagOf } from './part-records.ts';

/** The memory of a `LargeValue` with its reference, its key and its place in a map. */
const bytesPerHeld = 320;

/** What the large values of all tables have in common. */
interface SharedByTables {
  readonly records: RecordStore;
  readonly busy: BusyValues;
  readonly changedParts: ChangedParts;
  readonly paging: Paging;
}

/** A value that has records of its own. */
interface LargeValue extends PartsHome {
  /** What the record of its key says. */
  reference: LargeReference;
  /** Null while it is not loaded. */
  value: HeapValue | null;
  /** Null unless it is loaded, and its leaves load one by one. */
  paged: PagedValue | null;
}

/**
 * The values of a table that are too large for the record of their key. A key that changes releases
 * its value. If a key holds that value when the changes are written, it claims the records, so that
 * RENAME and EXPIRE copy nothing. The records of all other released values are deleted.
 */
export class LargeValues implements BusyOwner {
  lastId: number;
  busyBytes = 0;
  readonly huge: HugeKeys;
  readonly early: EarlyCopies;
  readonly #name: string;
  readonly #section: Section;
  readonly #elements: Section;
  readonly #disk: SharedByTables;
  /** The loaded values of unchanged keys. */
  readonly #held = new NameMap<LargeValue>();
  readonly #released = new Map<number, LargeValue>();
  readonly #releasedByValue = new Map<HeapValue, LargeValue>();

  constructor(names: SectionNames, disk: SharedByTables, lastId: number) {
    this.#name = names.parts;
    this.#section = disk.records.section(names.parts);
    this.#elements = disk.records.section(names.elements);
    this.#disk = disk;
    this.lastId = lastId;
    this.huge = new HugeKeys(this.#section);
    this.early = new EarlyCopies(this.#elements, () => this.#recordsFor());
  }

  /** The memory that ties the loaded values to their records. */
  get heldBytes(): number {
    return this.#held.size * bytesPerHeld;
  }

  /** Reads the value of a key. */
  load(key: string, reference: LargeReference): HeapValue {
    const paged = isPaged(reference) ? this.#pagerFor(reference) : null;
    const value = isIndexed(reference)
      ? this.#recordsFor(reference.id).valueOf(typeWithTag(reference.tag)).open()
      : (paged?.read() ?? readLargeValue(this.#section, reference));
    const released = this.#released.get(reference.id);
    const large = released ?? this.#valueOf(reference, value);
    large.value = value;
    large.paged = paged;
    if (released === undefined) this.#held.set(key, large);
    else this.#releasedByValue.set(value, released);
    this.#disk.busy.used(value, this);
    return value;
  }

  /** Must be called before the loaded value of an unchanged key leaves memory. */
  unload(key: string): void {
    const { value, paged } = this.#take(key);
    if (paged !== null) paged.unload();
    else if (isIndexedCollection(value)) recordsOf(value).releaseAll();
    else if (value !== null && typeof value === 'object') {
      this.#disk.changedParts.writeBack(this.#section, value);
    }
  }

  /** A key with a loaded value is about to change. Returns what its record says. */
  release(key: string): LargeReference {
    const large = this.#take(key);
    this.#released.set(large.id, large);
    this.#releasedByValue.set(large.value as HeapValue, large);
    this.huge.remove(key, large.reference);
    return large.reference;
  }

  /** The same for a key whose value is not loaded. */
  releaseUnloaded(key: string, reference: LargeReference): void {
    this.huge.remove(key, reference);
    this.#released.set(reference.id, this.#valueOf(reference, null));
  }

  /**
   * The form in which the value of a changed key must be claimed. That is the value itself, unless
   * it has crossed the size from which values are indexed, or is indexed in another table.
   */
  formOf(value: HeapValue, indexedBytesMin: number): HeapValue {
    let form: HeapValue;
    if (shouldBeIndexed(value, indexedBytesMin)) {
      form = this.#index(this.early.take(value) ?? indexedCopy(value, this.#recordsFor()));
    } else if (!isIndexedCollection(value)) return value;
    else if (shouldBeWhole(value, indexedBytesMin)) form = value.clone();
    else if (!this.#releasedByValue.has(value)) {
      value.writeHeader();
      const records = this.#recordsFor();
      recordsOf(value).copyTo(records);
      form = this.#index(records.valueOf(value.type).open());
    } else return value;
    // One command may convert many values, so the former ones must not pile up.
    const former = this.#releasedByValue.get(value);
    if (former !== undefined) this.#drop(former);
    this.#disk.busy.forget(value);
    return form;
  }

  /** A changed key holds this value. Returns what its record must say. */
  claim(key: string, value: HeapValue): LargeReference {
    const large = this.#reclaim(value) ?? this.#write(value);
    this.#held.set(key, large);
    if (large.paged === null && shouldBePaged(value)) this.#page(large, value);
    if (large.paged !== null) {
      large.reference = { ...referenceTo(large.id, value), parts: large.paged.partsBound };
    }
    this.huge.add(key, large.reference);
    return large.reference;
  }

  /** The same for a key whose value is not loaded. */
  claimUnloaded(key: string, reference: LargeReference): void {
    this.#released.delete(reference.id);
    this.huge.add(key, reference);
  }

  /** Deletes the records of all values that no key has claimed. */
  dropReleased(): void {
    if (this.#released.size === 0) return;
    for (const large of this.#released.values()) this.#drop(large);
    this.#releasedByValue.clear();
  }

  /** Must be called when the section is dropped. */
  forgetAll(): void {
    this.#disk.changedParts.forgetSection(this.#name);
    this.early.forgetAll();
    for (const { value, paged } of this.#held.values()) {
      if (value !== null) this.#disk.busy.forget(value);
      if (isIndexedCollection(value)) recordsOf(value).forgetAll();
      paged?.forget();
    }
  }

  #drop(large: LargeValue): void {
    const { id, value, paged, reference } = large;
    this.#released.delete(id);
    if (value !== null) {
      this.#releasedByValue.delete(value);
      this.#disk.busy.forget(value);
      if (typeof value === 'object') this.#disk.changedParts.forget(value, large);
      if (isIndexedCollection(value)) recordsOf(value).forgetAll();
    }
    if (isIndexed(reference)) return this.#elements.discard(...elementPlaces(id));
    if (paged !== null) return paged.delete();
    this.#deleteParts(large, 0);
    for (let chunk = 0; isPaged(reference) && chunk < chunkCountFor(reference.parts); chunk++) {
      this.#section.delete(...chunkPosition(id, chunk));
    }
  }

  /** A new indexed value waits for its key like a released one. */
  #index(value: IndexedCollection): IndexedCollection {
    const large = this.#valueOf(referenceTo(recordsOf(value).id, value), value);
    this.#released.set(large.id, large);
    this.#releasedByValue.set(value, large);
    return value;
  }

  /** Without an id, the records are those of a new value. */
  #recordsFor(id = ++this.lastId): ElementRecords {
    return new ElementRecords(this.#elements, this.#disk.paging.leaves, id);
  }

  /** The records that a value had before its key changed; null if it needs new ones. */
  #reclaim(value: HeapValue): LargeValue | null {
    const large = this.#releasedByValue.get(value);
    // A list that has shrunk to one string has left its pager.
    if (large === undefined || (isPageable(value) && value.pager !== large.paged)) return null;
    this.#releasedByValue.delete(value);
    this.#released.delete(large.id);
    if (large.paged !== null) return large;
    const reference = referenceTo(large.id, value);
    this.#deleteParts(large, reference.parts);
    large.reference = reference;
    if (isIndexedCollection(value)) value.writeHeader();
    else if (typeof value === 'object') this.#disk.changedParts.add(value, large);
    return large;
  }

  #write(value: HeapValue): LargeValue {
    const { changedParts } = this.#disk;
    const large = this.#valueOf(referenceTo(++this.lastId, value), value);
    if (typeof value === 'object') changedParts.writeAll(this.#section, large.id, value);
    else changedParts.writer.writeValue(this.#section, large.id, value);
    // It may have moved here from another table, whose pager will delete its records.
    if (isPageable(value) && value.pager !== null) this.#page(large, value);
    return large;
  }

  #page(large: LargeValue, value: PageableCollection): void {
    this.#disk.changedParts.writeBack(this.#section, value);
    large.paged = this.#pagerFor(large.reference);
    large.paged.adopt(value);
  }

  #pagerFor(reference: LargeReference): PagedValue {
    return new PagedValue(this.#disk.paging, this.#section, reference);
  }

  #deleteParts({ id, reference }: LargeValue, from: number): void {
    for (let number = from; number < reference.parts; number++) {
      this.#section.delete(partPlace(id, number), partKey(id, number), partBytesOf(reference));
    }
  }

  #take(key: string): LargeValue {
    const large = this.#held.get(key) as LargeValue;
    this.#held.delete(key);
    return large;
  }

  #valueOf(reference: LargeReference, value: HeapValue | null): LargeValue {
    return { section: this.#name, id: reference.id, reference, value, paged: null };
  }
}

function recordsOf({ store }: IndexedCollection): ElementRecords {
  return store as ElementRecords;
}

export function referenceTo(id: number, value: HeapValue): LargeReference {
  return {
    tag: tagOf(value),
    id,
    parts: partCountOf(value),
    bytes: Math.round(nominalValueBytes(value)),
    fieldMs: firstFieldDeadline(value),
    length: lengthOf(value),
  };
}
