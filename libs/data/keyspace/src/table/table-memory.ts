import { objectBytes, stringBytes } from '@kiwi/datatypes';
import type { HeapValue } from '../arena/heap-values.ts';
import { firstDeadlineBytes, entryHeaderBytes, inlineKeyMax } from '../entries/entry.ts';
import { directoryBytes } from '../entries/slot-directory.ts';
import { slotCount } from '../key-slot.ts';
import { isIndexedCollection, isPageable } from '../value.ts';
import type { Collection, ReadonlyValue } from '../value.ts';
import type { Table } from './table.ts';

/** The array of slots with their access times, their counts and their directory. */
const slotTableBytes = slotCount * 20 + directoryBytes;
/** A slot with its first part and the record of its pages. */
const slotBytes = objectBytes(6) + objectBytes(11) + 64;
/** A key's share of a hash table that is half full. */
export const bucketBytes = 16;
/** A position in the expiry index. */
export const expiryIndexBytes = 14;
/** The position in `HeapValues`. */
const heapPlaceBytes = 8;
/** The typical share of gaps between entries. */
const gapShare = 1 / 32;
/**
 * Number of changed collections that triggers a recount. A command rarely changes more than two.
 */
const changedMax = 64;

/** The size of a value by `memoryBytes`. Records and old logs depend on this figure. */
export function nominalValueBytes(value: Exclude<ReadonlyValue, number>): number {
  const bytes = typeof value === 'object' ? value.memoryBytes : stringBytes(value.length);
  return bytes + heapPlaceBytes;
}

/** Estimated memory of a key or value on this node's heap, in bytes. */
export function heapValueBytes(value: Exclude<ReadonlyValue, number>): number {
  return (typeof value === 'object' ? value.heapBytes : stringBytes(value.length)) + heapPlaceBytes;
}

/** The same without the leaves that load one by one. The `LeafCache` counts those. */
export function residentValueBytes(value: HeapValue): number {
  const loadsInPieces = isPageable(value) || isIndexedCollection(value);
  return heapValueBytes(value) - (loadsInPieces ? value.pagedBytes : 0);
}

export function heapKeyBytes(key: string): number {
  return key.length > inlineKeyMax ? heapValueBytes(key) : 0;
}

/**
 * Estimated memory of a table, in bytes, updated as keys and values come and go. A collection on
 * the heap knows its own size, and `countedBytes` is the share that is already in the sum. Changed
 * collections are added up when the total is read.
 */
export class TableMemory {
  /** The keys that are in memory. */
  keys = 0;
  private readonly table: Table;
  private countedBytes = 0;
  private slots = 0;
  private readonly changed: Collection[] = [];
  private readonly withFieldDeadlines = new Set<Collection>();

  constructor(table: Table) {
    this.table = table;
  }

  get total(): number {
    // Most databases are never used, and every batch asks them all.
    return (this.slots === 0 ? 0 : this.contentBytes) + this.fixedBytes;
  }

  /** What the keys take at present, with the gaps between them. */
  get allocatedBytes(): number {
    const { entries, hashTables } = this.table;
    const inArenas = entries.usedBytes + hashTables.usedBytes;
    return inArenas + entries.expiries.size * expiryIndexBytes + this.valueBytes;
  }

  /** The keys and values on the JavaScript heap. */
  get valueBytes(): number {
    this.recount();
    return this.countedBytes;
  }

  /**
   * The share that is freed when all keys are deleted. It counts entries and not slabs, because
   * eviction must see at once what it has freed.
   */
  get contentBytes(): number {
    const { entries } = this.table;
    const inArena = entries.liveBytes * (1 + gapShare) + this.keys * bucketBytes;
    return inArena + entries.expiries.size * expiryIndexBytes + this.valueBytes;
  }

  /** The share on the JavaScript heap. */
  get heapBytes(): number {
    return this.valueBytes + this.slots * slotBytes;
  }

  /** The share that is neither keys and values nor deadlines. */
  get tableBytes(): number {
    const { entries } = this.table;
    const perKey = this.keys * (entryHeaderBytes + bucketBytes);
    return this.fixedBytes + perKey + entries.liveBytes * gapShare;
  }

  /** The share of deadlines. */
  get deadlineBytes(): number {
    return this.table.entries.expiries.size * (firstDeadlineBytes + expiryIndexBytes);
  }

  /** The number of hashes in memory that have a field with a deadline. None of them is packed. */
  get expiringHashes(): number {
    this.recount();
    return this.withFieldDeadlines.size;
  }

  slotAdded(): void {
    this.slots++;
  }

  keyAdded(key: string): void {
    this.keys++;
    this.countedBytes += heapKeyBytes(key);
  }

  /** @param value null if it was in the arena */
  keyRemoved(key: string, value: HeapValue | null): void {
    this.keys--;
    this.countedBytes -= heapKeyBytes(key);
    this.valueRemoved(value);
  }

  valueAdded(value: HeapValue): void {
    const bytes = residentValueBytes(value);
    this.grow(bytes);
    if (typeof value !== 'object') return;
    this.counted(value, bytes);
    // A command may store an empty collection first, and then fill it.
    this.willChange(value);
  }

  /** @param value null if it was in the arena */
  valueRemoved(value: HeapValue | null): void {
    if (value === null) return;
    this.recount();
    this.countedBytes -= typeof value === 'string' ? heapValueBytes(value) : value.countedBytes;
    if (this.withFieldDeadlines.size > 0 && typeof value === 'object')
      this.withFieldDeadlines.delete(value);
  }

  /** Must be called before a counted collection changes in place. */
  willChange(collection: Collection): void {
    const { changed } = this;
    if (changed.length > 0 && changed[changed.length - 1] === collection) return;
    // A short command can add much to a document, which must not stay uncounted for long.
    if (changed.length >= changedMax || collection.type === 'ReJSON-RL') this.recount();
    changed.push(collection);
    this.table.tracker.isRecountDue = true;
  }

  /** Adds up the collections that have changed. */
  recount(): void {
    if (this.changed.length === 0) return;
    for (const collection of this.changed) {
      const bytes = residentValueBytes(collection);
      this.grow(bytes - collection.countedBytes);
      this.counted(collection, bytes);
    }
    this.changed.length = 0;
  }

  /** A value has taken more memory, so a long log entry may have to make room before its end. */
  took(bytes: number): void {
    if (bytes <= 0) return;
    this.table.tracker.grownBytes += bytes;
    this.table.stored?.disk.admitted(bytes);
  }

  private counted(collection: Collection, bytes: number): void {
    collection.countedBytes = bytes;
    if (collection.type !== 'hash') return;
    if (collection.expiring > 0) this.withFieldDeadlines.add(collection);
    else if (this.withFieldDeadlines.size > 0) this.withFieldDeadlines.delete(collection);
  }

  private grow(bytes: number): void {
    this.countedBytes += bytes;
    this.took(bytes);
  }

  private get fixedBytes(): number {
    const { hasSlots, access } = this.table;
    return (hasSlots ? slotTableBytes : 0) + this.slots * slotBytes + (access?.bytes ?? 0);
  }
}
