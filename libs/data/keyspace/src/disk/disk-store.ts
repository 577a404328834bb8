import { compactorBytes } from '@kiwi/runs';
import type { Compactor, PageSource, RecordStore } from '@kiwi/runs';
import type { ChangeTracker } from '../table/change-tracker.ts';
import type { Table } from '../table/table.ts';
import type { ValueType } from '../value.ts';
import { inMemory } from './disk-settings.ts';
import type { DiskSettings } from './disk-settings.ts';
import { sectionsOf } from './format/sections.ts';
import { BusyValues } from './large/busy-values.ts';
import { ChangedParts } from './large/changed-parts.ts';
import { Paging } from './large/paged-value.ts';
import { StoredTable } from './stored-table.ts';

/** The pages of the checkpoint that holds the runs. The store releases them when it is done. */
export interface RunPages extends PageSource {
  release(): Promise<void>;
}

const mebibyte = 1024 * 1024;

/**
 * Changed records ask for a checkpoint at this share of the budget, within these limits. As many
 * again may arrive while it is written.
 */
const changedShare = 1 / 10;
const changedBytesMin = mebibyte / 4;
const changedBytesMax = 128 * mebibyte;
/** No checkpoint begins within an entry. Changes beyond this much more go to a scratch file. */
const burstBytes = 8 * mebibyte;
/** The summaries and blocks of runs may take this share of the budget, and at least this much. */
const runCacheShare = 0.4;
const runCacheBytesMin = mebibyte / 4;
/** The pieces of large collections may take this share of the budget, and of the heap's. */
const leafShare = 1 / 4;
/**
 * The buffers of log, connections and merges, and their garbage, get this share of what exceeds a
 * small budget. A small one needs all its room for hot keys.
 */
const bufferShare = 1 / 4;
const smallBudgetBytes = 128 * mebibyte;
const bufferBytesMax = 96 * mebibyte;
/** The compaction thread may take this share of the budget. */
const compactorShare = 1 / 4;
/** The keys of busy values need this much, so that the hand comes to rest. */
const busyKeysBytes = mebibyte / 4;

/** Unchanged keys leave memory whenever this much has come in. */
const admittedBytesMax = mebibyte / 4;
/** Within a log entry, changes are written whenever this much has come in. */
const unwrittenBytesMax = 4 * mebibyte;
/** The hand passes this much for each admitted byte at most, and this much in any case. */
const workPerAdmittedByte = 16;
const trimWorkBytesMin = mebibyte;
const handStepBytes = 4096;

/** What the cache of keys has done since the process began. */
class CacheStatistics {
  /** Lookups that found their key in memory. */
  hits = 0;
  /** Keys that came from their records. */
  loadedKeys = 0;
}

/** The data of a keyspace as records on disk, and the budget for what stays in memory. */
export class DiskStore {
  readonly records: RecordStore;
  readonly changedParts: ChangedParts;
  readonly paging = new Paging();
  readonly busy = new BusyValues();
  statistics = new CacheStatistics();
  readonly #tracker: ChangeTracker;
  #settings = inMemory;
  #tables: StoredTable[] = [];
  #pages: RunPages | null;
  #isClosed = false;
  /** What has come in since the last trim, and since changes were last written. */
  #admittedBytes = 0;
  #unwrittenBytes = 0;

  /** @param pages null while no checkpoint has the records */
  constructor(tracker: ChangeTracker, records: RecordStore, pages: RunPages | null) {
    this.#tracker = tracker;
    this.records = records;
    this.changedParts = new ChangedParts(tracker);
    this.#pages = pages;
  }

  /** The bytes that the data may take in memory. */
  get budgetBytes(): number {
    return this.#settings.memoryBytes ?? this.#settings.defaultBytes;
  }

  /** The part of the budget that fits into the heap. */
  get cachedHeapBytesMax(): number {
    return Math.min(this.budgetBytes, this.#settings.heapBytes);
  }

  /** Null if the node has no threads, or the budget no room for one. */
  get compactor(): Compactor | null {
    const hasRoom = compactorBytes <= this.budgetBytes * compactorShare;
    return hasRoom ? (this.#settings.compactor ?? null) : null;
  }

  /** The memory of changed records, cached parts of runs, leaves and the compaction thread. */
  get recordBytes(): number {
    const { dirtyBytes, cacheBytes } = this.records.statistics;
    return dirtyBytes + cacheBytes + this.heapBytes + this.#threadBytes;
  }

  /** The share of that which is on the heap. */
  get heapBytes(): number {
    let { bytes } = this.paging.leaves;
    for (const { large } of this.#tables) bytes += large.heldBytes;
    return bytes;
  }

  /**
   * The changed records in memory, as a multiple of the amount that needs a checkpoint. Above 2,
   * they exceed their share of the budget.
   */
  get backlog(): number {
    return this.records.statistics.dirtyBytes / this.#changedBytesDue;
  }

  /** Whether a checkpoint has the records of this store. */
  get hasPages(): boolean {
    return this.#pages !== null;
  }

  /** Whether some keys have no records yet. Until they have, the cache is not trimmed. */
  get isMoving(): boolean {
    return this.#pages === null && this.#tables.some((stored) => stored.isMoving);
  }

  /** Gives this many keys their first records, in whole slots. It writes the changes first. */
  moveKeys(count: number): void {
    if (!this.isMoving) return;
    this.writeChanges();
    let left = count;
    for (const stored of this.#tables) {
      while (left > 0 && stored.isMoving) left -= stored.moveStep();
    }
    this.configure(this.#settings);
  }

  configure(settings: DiskSettings): void {
    this.#settings = settings;
    this.paging.leaves.bytesMax = this.cachedHeapBytesMax * leafShare;
    this.records.memtableBytes = 2 * this.#changedBytesDue;
    // Records that take the place of keys in memory are no burst.
    const openScratch = this.isMoving ? null : (settings.openScratch ?? null);
    this.records.overflowTo(openScratch, 2 * this.#changedBytesDue + burstBytes);
    this.busy.budgetBytes = this.budgetBytes;
    this.records.cacheBytesMax = Math.max(runCacheBytesMin, this.budgetBytes * runCacheShare);
  }

  /** The size of the largest value of a type, or 0 if none is huge. It may read the disk once. */
  largestBytes(type: ValueType): number {
    return Math.max(0, ...this.#tables.map(({ large }) => large.huge.largestBytes(type)));
  }

  /** Makes a table the cache of its records. */
  add(table: Table, logicalBytes = 0, lastLargeId = 0): StoredTable {
    const stored = new StoredTable(this, table, logicalBytes, lastLargeId);
    table.stored = stored;
    this.#tables.push(stored);
    return stored;
  }

  /** Deletes all records of a table, and puts an empty one in its place. */
  replace({ table, large }: StoredTable, empty: Table): void {
    // A value may have moved from here to another table.
    this.writeChanges();
    const { keys, firstDeadlines, parts, elements } = sectionsOf(table.pages.id);
    for (const name of [keys, firstDeadlines, parts, elements]) this.records.dropSection(name);
    large.forgetAll();
    this.#tables = this.#tables.filter((stored) => stored.table !== table);
    this.add(empty);
  }

  /** Brings the records up to date. Nobody may hold a collection for writing across this call. */
  writeChanges(): void {
    for (const { table, changes } of this.#tables) {
      table.open.close();
      this.#admittedBytes += changes.write();
    }
    for (const { large } of this.#tables) large.dropReleased();
    this.#unwrittenBytes = 0;
  }

  /** Whether so much has come in that changes cannot wait for the end of their log entry. */
  get isWriteDue(): boolean {
    if (this.#tracker.isRecountDue) for (const { table } of this.#tables) table.memory.recount();
    this.#tracker.isRecountDue = false;
    return this.#unwrittenBytes > unwrittenBytesMax;
  }

  /** Counts bytes that came into the cache. */
  admitted(bytes: number): void {
    this.#admittedBytes += bytes;
    this.#unwrittenBytes += bytes;
  }

  /**
   * Trims the cache if much has come in since the last time. Returns whether it did.
   *
   * @param valueBytes the size of a value that is about to be loaded
   */
  makeRoom(valueBytes = 0): boolean {
    if (this.#admittedBytes + valueBytes <= admittedBytesMax) return false;
    this.#admittedBytes += valueBytes;
    this.busy.expect(valueBytes);
    this.trim();
    this.busy.expect(0);
    return true;
  }

  /** Drops keys from memory while the budget is exceeded. Its work follows what came in. */
  trim(): void {
    const workBytes = trimWorkBytesMin + this.#admittedBytes * workPerAdmittedByte;
    this.#admittedBytes = 0;
    this.paging.leaves.trim();
    if (this.isMoving) return;
    for (const stored of this.#tables) stored.trimBegins();
    for (let work = 0; work < workBytes; work += handStepBytes) {
      const stored = this.#tableToTrim();
      if (stored === null) return;
      stored.unloadSome(handStepBytes);
    }
  }

  /** The records have become durable in these pages. */
  usePages(pages: RunPages): void {
    void this.#pages?.release();
    this.#pages = pages;
    if (this.#isClosed) void pages.release();
  }

  /** Ends all reading. */
  close(): void {
    this.#isClosed = true;
    this.records.closeScratch();
    void this.#pages?.release();
  }

  get #threadBytes(): number {
    return this.#settings.compactor?.memoryBytes ?? 0;
  }

  get #changedBytesDue(): number {
    return Math.min(Math.max(this.budgetBytes * changedShare, changedBytesMin), changedBytesMax);
  }

  /** The table with the most of the memory that is short; null if none is. */
  #tableToTrim(): StoredTable | null {
    const { dirtyBytes, cacheBytes } = this.records.statistics;
    const leafBytes = this.paging.leaves.bytes;
    const recordBytes = Math.max(dirtyBytes, 2 * this.#changedBytesDue) + cacheBytes + leafBytes;
    const excessBytes = Math.max(0, this.budgetBytes - smallBudgetBytes);
    const bufferBytes = Math.min(excessBytes * bufferShare, bufferBytesMax);
    const keyBytes = this.budgetBytes - bufferBytes - this.#threadBytes - recordBytes;
    return (
      largestAbove(this.#tables, this.#withBusy(keyBytes), cachedBytesOf) ??
      largestAbove(this.#tables, this.#withBusy(this.#settings.heapBytes - leafBytes), heapBytesOf)
    );
  }

  /** Busy values leave half of the room to the other keys, and exceed it by what else they need. */
  #withBusy(capacity: number): number {
    const { bytes } = this.busy;
    return bytes === 0
      ? capacity
      : Math.max(capacity, bytes + Math.max(capacity / 2, busyKeysBytes));
  }
}

const cachedBytesOf = (stored: StoredTable): number => stored.cachedBytes;
const heapBytesOf = (stored: StoredTable): number =>
  stored.table.memory.valueBytes + stored.large.heldBytes;

/** The table that has the most to give, if all together exceed the limit. */
function largestAbove(
  tables: readonly StoredTable[],
  limit: number,
  bytesOf: (stored: StoredTable) => number,
): StoredTable | null {
  let largest: StoredTable | null = null;
  let largestBytes = 0;
  let total = 0;
  for (const stored of tables) {
    if (stored.table.memory.keys === 0) continue;
    const bytes = bytesOf(stored);
    total += bytes;
    const spareBytes = stored.isStuck ? 0 : bytes - stored.large.busyBytes;
    if (spareBytes > largestBytes) {
      largest = stored;
      largestBytes = spareBytes;
    }
  }
  return total > limit ? largest : null;
}
