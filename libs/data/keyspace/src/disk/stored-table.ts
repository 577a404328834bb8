import { cursorEnd } from '@kiwi/datatypes';
import { StorageError } from '@kiwi/kernel';
import type { Section } from '@kiwi/runs';
import { viewOf } from '../arena/bytes.ts';
import type { HeapValue } from '../arena/heap-values.ts';
import { oldestSlab, Sweep } from '../arena/sweep.ts';
import type { SlabChoice } from '../arena/sweep.ts';
import { changedFlag, heapKind, referenceBytes, storedKind, usedFlag } from '../entries/entry.ts';
import { keyHash } from '../entries/key-hash.ts';
import { keySlot, slotCount } from '../key-slot.ts';
import { namedPageError } from '../pages/page-reader.ts';
import { sweptEntries } from '../table/compaction.ts';
import type { ListedKey } from '../table/key-order.ts';
import type { Slot } from '../table/slot.ts';
import type { Table } from '../table/table.ts';
import { ChangedKeys } from './changed-keys.ts';
import type { DiskStore } from './disk-store.ts';
import { deadlineOfRecord, KeyRecord, readLargeReference } from './format/key-record.ts';
import type { LargeReference } from './format/key-record.ts';
import type { TableSummary } from './format/runs-header.ts';
import { keyPlace, sectionsOf, slotPlace } from './format/sections.ts';
import { bytesPerMovedKey } from './large/early-copies.ts';
import { indexedBytesMin, isIndexed, shouldBeIndexed } from './large/indexing.ts';
import { LargeValues } from './large/large-values.ts';
import { isPaged } from './large/paged-value.ts';
import { StoredDeadlines } from './stored-deadlines.ts';

/** A smaller value moves to disk within a few milliseconds. */
const copiedEarlyBytesMin = 256 * 1024;

/** A listing reads few keys at first, because most callers stop early. */
const firstListedKeys = 32;
const listedKeysMax = 1024;

/**
 * The records of a table. They hold all of its keys, and the table in memory is a cache of them.
 * Loading and unloading a key changes nothing that commands see.
 */
export class StoredTable {
  readonly disk: DiskStore;
  readonly table: Table;
  readonly firstDeadlines: StoredDeadlines;
  readonly large: LargeValues;
  readonly changes: ChangedKeys;
  readonly #keys: Section;
  readonly #record = new KeyRecord();
  /** The hand of the clock that chooses which keys leave memory. */
  readonly #hand: Sweep;
  readonly #nextSlab: SlabChoice = (arena) => (this.isStuck ? null : oldestSlab(arena));
  /** How many keys in a row the hand has had to keep during this trim. */
  #keptKeys = 0;
  /** The last key that was not found. A command often asks before it adds one. */
  #absentKey: string | null = null;
  /** Whether the next hit is the lookup for which {@link loadAhead} has loaded its key. */
  #isLoadedAhead = false;
  /** The steps that are left before the next slot moves to disk. */
  #copying: Iterator<number, void> | null = null;

  constructor(disk: DiskStore, table: Table, logicalBytes = 0, lastLargeId = 0) {
    const { records } = disk;
    const names = sectionsOf(table.pages.id);
    this.table = table;
    this.disk = disk;
    this.#keys = records.section(names.keys);
    const firstDeadlines = records.section(names.firstDeadlines);
    this.firstDeadlines = new StoredDeadlines(firstDeadlines, table.entries.expiries, (key) =>
      this.#seek(key),
    );
    this.large = new LargeValues(names, disk, lastLargeId);
    this.changes = new ChangedKeys(
      table,
      this.#keys,
      this.firstDeadlines,
      this.large,
      logicalBytes,
      () => this.#indexedBytesMin,
    );
    const passHand = (slotIndex: number, key: string): void => this.#passHand(slotIndex, key);
    this.#hand = new Sweep(table.entries, sweptEntries(table, passHand));
  }

  get summary(): TableSummary {
    const { pages, counts } = this.table;
    const { logicalBytes } = this.changes;
    return { tableId: pages.id, counts, logicalBytes, lastLargeId: this.large.lastId };
  }

  /** The memory that the cached keys take, with the gaps between them. */
  get cachedBytes(): number {
    return this.table.memory.allocatedBytes + this.large.heldBytes - this.#hand.passedBytes;
  }

  /** Whether keys have left memory, and the hand has not finished their slab. */
  get isUnloading(): boolean {
    return this.#hand.passedBytes > 0;
  }

  /** Whether no key can leave at present. The hand's first round only clears the marks of use. */
  get isStuck(): boolean {
    return this.#keptKeys >= 2 * this.table.memory.keys;
  }

  /** Whether some keys have no records yet. */
  get isMoving(): boolean {
    return this.changes.recordedSlots < slotCount;
  }

  /** The memory of all keys and values if they were loaded. It is too low while they move. */
  get contentBytes(): number {
    const { logicalBytes } = this.changes;
    return this.isMoving ? Math.max(logicalBytes, this.table.memory.contentBytes) : logicalBytes;
  }

  /** Whether the keys of a slot are in records. */
  hasRecords(slotIndex: number): boolean {
    return slotIndex < this.changes.recordedSlots;
  }

  /** Moves more data to disk, and returns the work in small keys. No change may be unwritten. */
  moveStep(): number {
    const step = (this.#copying ??= this.#copyLargeValues(this.changes.recordedSlots)).next();
    if (step.done !== true) return step.value;
    this.#copying = null;
    return this.#moveSlot();
  }

  *#copyLargeValues(slotIndex: number): Generator<number, void, undefined> {
    const { table } = this;
    const bytesMin = Math.max(this.#indexedBytesMin, copiedEarlyBytesMin);
    if (table.memory.valueBytes < bytesMin) return;
    for (const key of keysOf(table.slots[slotIndex])) {
      if (!table.seekInMemory(slotIndex, key, keyHash(key, table.hashSeed))) continue;
      const value = table.cursor.heapValue;
      if (value !== null && shouldBeIndexed(value, bytesMin)) yield* this.large.early.make(value);
    }
  }

  /**
   * Turns the keys of the first slot without records into records. They leave the arena, so the
   * data are never in memory twice.
   */
  #moveSlot(): number {
    const { table, changes } = this;
    const slotIndex = changes.recordedSlots;
    const slot = table.slots[slotIndex];
    const keys = keysOf(slot);
    if (slot !== undefined) slot.largeStrings = null;
    table.open.packKeys(slotIndex, keys);
    changes.recordedSlots = table.counts.nextFilledSlot(slotIndex + 1);
    let work = keys.length;
    for (const key of keys) {
      const hash = keyHash(key, table.hashSeed);
      table.seekInMemory(slotIndex, key, hash);
      this.added(slotIndex, key, hash);
      work += Math.floor(changes.write() / bytesPerMovedKey);
      this.unload(slotIndex, key);
    }
    table.compaction.keepUp();
    return work;
  }

  /** A lookup has found the key at the cursor in memory. */
  hit(): void {
    if (this.#isLoadedAhead) return void (this.#isLoadedAhead = false);
    this.table.cursor.setFlag(usedFlag, true);
    this.disk.statistics.hits++;
  }

  /**
   * Loads a key that is not in memory, and points the cursor at it. Other keys may leave memory.
   */
  load(slotIndex: number, key: string, hash: number): boolean {
    if (key === this.#absentKey || this.table.counts.inSlot(slotIndex) === 0) return false;
    if (!this.hasRecords(slotIndex)) return false;
    this.disk.makeRoom();
    return this.#read(slotIndex, key, hash);
  }

  /** Works like {@link load} for the command that runs next, but only if the disk is quick. */
  loadAhead(slotIndex: number, key: string): boolean {
    this.#isLoadedAhead = false;
    try {
      this.disk.records.ifQuick(() => {
        this.#isLoadedAhead = this.load(slotIndex, key, keyHash(key, this.table.hashSeed));
      });
    } catch (error) {
      // The command meets the error itself.
      if (!(error instanceof StorageError)) throw error;
    }
    return this.#isLoadedAhead;
  }

  /** Reads what {@link load} will need. Returns null if that is nothing. It never rejects. */
  prefetch(slotIndex: number, key: string): Promise<void> | null {
    if (key === this.#absentKey || this.table.counts.inSlot(slotIndex) === 0) return null;
    return this.#keys.prefetch(keyPlace(slotIndex, key), key);
  }

  /** Where the value of the key at the cursor is, if it is large and not loaded. Otherwise null. */
  get unloadedValue(): LargeReference | null {
    const { cursor } = this.table;
    if (cursor.kind !== storedKind) return null;
    const { bytes, valueStart, capacity } = cursor;
    return readLargeReference(bytes, valueStart, valueStart + capacity);
  }

  /** Loads that value. Other keys may leave memory first. */
  loadValue(key: string): HeapValue {
    const reference = this.unloadedValue as LargeReference;
    const { cursor, memory, tracker } = this.table;
    const isWhole = !isPaged(reference) && !isIndexed(reference);
    if (this.disk.makeRoom(isWhole ? reference.bytes : 0)) this.#seek(key);
    try {
      const value = this.large.load(key, reference);
      if (typeof value === 'object') value.trackBy(tracker);
      cursor.write(heapKind, referenceBytes, value);
      memory.valueAdded(value);
      if (!shouldBeIndexed(value, this.#indexedBytesMin)) return value;
      // It was stored before the fourth revision, or with a larger budget.
      this.changes.rewrite(keySlot(key), key, keyHash(key, this.table.hashSeed));
      return cursor.heapValue as HeapValue;
    } catch (error) {
      throw namedPageError(`value ${reference.id}`, error);
    }
  }

  /** The key at the cursor is new. */
  added(slotIndex: number, key: string, hash: number): void {
    this.#absentKey = null;
    this.changes.added(slotIndex, key, hash);
  }

  /** Works like `keysByPlace`. It loads no key. */
  *keysByPlace(slotIndex: number, from: number): Generator<ListedKey, void, undefined> {
    this.disk.writeChanges();
    const start = slotPlace(slotIndex);
    let nextPlace = from;
    let nextKey = '';
    for (let wanted = firstListedKeys; ; wanted = Math.min(2 * wanted, listedKeysMax)) {
      const keys: ListedKey[] = [];
      this.#keys.scan(start + nextPlace, nextKey, (record) => {
        const place = record.place - start;
        if (place >= cursorEnd) return false;
        return keys.push({ key: record.key, place, deadlineMs: deadlineOfRecord(record) }) < wanted;
      });
      yield* keys;
      const last = keys[wanted - 1];
      if (last === undefined) return;
      nextPlace = last.place;
      nextKey = `${last.key}\0`;
    }
  }

  trimBegins(): void {
    this.#keptKeys = 0;
  }

  /** Moves the hand over about this many bytes, unless it gets stuck. */
  unloadSome(workBytes: number): void {
    this.#hand.run(workBytes, this.#nextSlab);
  }

  /** Drops the unchanged key at the cursor from memory. */
  unload(slotIndex: number, key: string): void {
    const { cursor, memory, slots } = this.table;
    const { heapValue, firstDeadlineMs } = cursor;
    if (heapValue !== null) this.large.unload(key);
    if (firstDeadlineMs !== Infinity)
      this.firstDeadlines.unloaded(key, firstDeadlineMs, cursor.deadlineMs);
    memory.keyRemoved(key, heapValue);
    (slots[slotIndex] as Slot).remove(key);
    this.#keptKeys = 0;
  }

  get #indexedBytesMin(): number {
    return indexedBytesMin(this.disk.budgetBytes, this.table.tracker.revision);
  }

  /** A key that was used gets another round. */
  #passHand(slotIndex: number, key: string): void {
    const { cursor } = this.table;
    const { busy } = this.disk;
    const { heapValue } = cursor;
    if (cursor.has(usedFlag | changedFlag)) {
      if (heapValue !== null) busy.used(heapValue, this.large);
    } else if (heapValue === null || !busy.has(heapValue)) return this.unload(slotIndex, key);
    cursor.setFlag(usedFlag, false);
    cursor.relocate();
    this.#keptKeys++;
  }

  /** Points the cursor at a key if it exists. No other key leaves memory, and no hit counts. */
  #seek(key: string): void {
    const slotIndex = keySlot(key);
    const hash = keyHash(key, this.table.hashSeed);
    if (!this.table.seekInMemory(slotIndex, key, hash)) this.#read(slotIndex, key, hash);
  }

  #read(slotIndex: number, key: string, hash: number): boolean {
    const record = this.#recordOf(slotIndex, key);
    if (record === null) {
      this.#absentKey = key;
      return false;
    }
    const { table } = this;
    const slot = table.slotForWrite(slotIndex);
    const capacity = record.to - record.from;
    slot.add(key, hash, capacity, record.deadlineMs, record.firstDeadlineMs);
    table.cursor.copy(record.kind, viewOf(record.bytes), record.from, capacity);
    table.memory.keyAdded(key);
    slot.grow();
    this.disk.admitted(key.length + capacity);
    this.disk.statistics.loadedKeys++;
    return table.seekInMemory(slotIndex, key, hash);
  }

  #recordOf(slotIndex: number, key: string): KeyRecord | null {
    const found = this.#keys.get(keyPlace(slotIndex, key), key);
    try {
      return found === null ? null : this.#record.read(found);
    } catch (error) {
      throw namedPageError(`a key of slot ${slotIndex}`, error);
    }
  }
}

function keysOf(slot: Slot | undefined): string[] {
  const keys: string[] = [];
  for (const part of slot?.parts() ?? []) part.sample(0, part.size, keys);
  return keys;
}

/** The records of a table. Null if its keys are in memory alone. */
export function storedOf(table: Table): StoredTable | null {
  return table.stored as StoredTable | null;
}
