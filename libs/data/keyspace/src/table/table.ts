import { packedLengthOf } from '@kiwi/datatypes';
import type { AccessTable } from '../access/access-table.ts';
import { Arena } from '../arena/arena.ts';
import { Entries } from '../entries/entries.ts';
import { EntryCursor } from '../entries/entry-cursor.ts';
import {
  formerInlineTextMax,
  heapKind,
  inlineTextMax,
  isOnHeap,
  numberBytes,
  numberKind,
  openKind,
  packedKind,
  referenceBytes,
  storedKind,
  textKind,
  writeRank,
} from '../entries/entry.ts';
import { SlotDirectory } from '../entries/slot-directory.ts';
import { slotCount } from '../key-slot.ts';
import { firstFieldDeadline } from '../value.ts';
import type { Collection, Value } from '../value.ts';
import type { ChangeTracker } from './change-tracker.ts';
import { Compaction } from './compaction.ts';
import { KeyCounts } from './key-counts.ts';
import type { ListedKey } from './key-order.ts';
import { LargestValues } from './largest-values.ts';
import { LentEntry } from './lent-entry.ts';
import { OpenValues } from './open-values.ts';
import type { SlotPart } from './slot-part.ts';
import { Slot } from './slot.ts';
import { TableMemory } from './table-memory.ts';
import { TablePages } from './written-pages.ts';

/** What a table needs of the records on disk of which it is a cache; see `StoredTable`. */
export interface Backing {
  readonly isUnloading: boolean;
  readonly unloadedValue: { readonly fieldMs: number } | null;
  readonly disk: { admitted(bytes: number): void };
  readonly firstDeadlines: { sample(count: number, found: string[]): void };
  readonly changes: {
    willChange(slotIndex: number, key: string, hash: number): void;
    removed(slotIndex: number, key: string): void;
  };
  hasRecords(slotIndex: number): boolean;
  hit(): void;
  load(slotIndex: number, key: string, hash: number): boolean;
  loadValue(key: string): Value;
  added(slotIndex: number, key: string, hash: number): void;
  keysByPlace(slotIndex: number, from: number): Generator<ListedKey, void, undefined>;
}

/** The bytes of a value of a kind that `isInline`. */
interface InlineValue {
  readonly kind: number;
  readonly view: DataView;
  readonly from: number;
  readonly capacity: number;
}

/** Shared slots and access times of tables without keys. Never written to. */
const noTimes = new Float64Array(slotCount);
const emptySlots: readonly (Slot | undefined)[] = new Array<undefined>(slotCount).fill(undefined);

/**
 * The contents of a database. SWAPDB and FLUSHDB exchange this object in O(1), while the current
 * checkpoint continues with the old one. Expired keys count like all others.
 *
 * {@link seek} points the cursor at a key. The methods that read or change an existing key work on
 * that one. They take its slot and hash only so that nothing is computed twice.
 */
export class Table {
  readonly tracker: ChangeTracker;
  /** What the last checkpoint holds of this table. It has the id that its pages name. */
  readonly pages: TablePages;
  /** The seed of the key hashes. */
  readonly hashSeed: number;
  readonly entries = new Entries();
  readonly hashTables = new Arena();
  readonly cursor = new EntryCursor(this.entries);
  readonly directory = new SlotDirectory(this.entries, this.hashTables);
  /** All keys, also those that are only on disk. */
  readonly counts: KeyCounts;
  readonly memory: TableMemory = new TableMemory(this);
  readonly largest = new LargestValues();
  readonly open: OpenValues = new OpenValues(this);
  readonly lent: LentEntry = new LentEntry(this);
  readonly compaction: Compaction = new Compaction(this);
  /**
   * Accesses by key; null while they are not tracked. Belongs to this node; not part of
   * checkpoints.
   */
  access: AccessTable | null = null;
  /** The records on disk, of which the entries are a cache; null if all keys are in memory. */
  stored: Backing | null = null;
  /** Parts that the next cut must write. */
  dirty: SlotPart[] = [];
  slots = emptySlots;
  /**
   * For each slot, the clock of the last command that looked up a key there, Unix ms. OBJECT
   * IDLETIME uses it. Belongs to this node; not replicated.
   */
  accessedMs = noTimes;
  private lastRank = 0;
  /** The value that was unpacked last. Most commands look at a key before they change it. */
  private unpackedKey: string | null = null;
  private unpacked: Value = 0;

  constructor(tracker: ChangeTracker, id: number, counts = new KeyCounts()) {
    this.tracker = tracker;
    this.counts = counts;
    this.hashSeed = tracker.hashSeed;
    this.pages = new TablePages(id);
  }

  /** Whether the table has ever held a key in memory. */
  get hasSlots(): boolean {
    return this.slots !== emptySlots;
  }

  /**
   * Points the cursor at a key, which it loads if necessary. Returns false if it does not exist.
   */
  seek(slotIndex: number, key: string, hash: number): boolean {
    const { stored } = this;
    if (!this.seekInMemory(slotIndex, key, hash))
      return stored?.load(slotIndex, key, hash) === true;
    stored?.hit();
    return true;
  }

  seekInMemory(slotIndex: number, key: string, hash: number): boolean {
    const { directory } = this;
    if (!directory.isDivided(slotIndex)) return directory.seek(slotIndex, key, hash, this.cursor);
    return (this.slots[slotIndex] as Slot).partOf(key).seek(key, hash);
  }

  /** The value of the key. Changes to a collection count only after {@link openValue}. */
  valueOf(key: string): Value {
    const { cursor } = this;
    const { kind } = cursor;
    if (kind === storedKind) return (this.stored as Backing).loadValue(key);
    if (kind !== packedKind) return this.entries.valueAt(cursor.slab, cursor.at);
    if (key !== this.unpackedKey) {
      this.unpacked = this.entries.valueAt(cursor.slab, cursor.at);
      this.unpackedKey = this.lent.isOpenAtCursor ? null : key;
    }
    return this.unpacked;
  }

  /** Adds a key that does not exist. A deadline of Infinity means none. */
  add(slotIndex: number, key: string, hash: number, value: Value, deadlineMs: number): void {
    const slot = this.slotForWrite(slotIndex);
    const kind = this.kindOf(value);
    const capacity = roomFor(value, kind);
    slot.add(key, hash, capacity, deadlineMs, Math.min(deadlineMs, firstFieldDeadline(value)));
    this.cursor.write(kind, capacity, value);
    this.counts.add(slotIndex, 1, deadlineMs);
    this.memory.keyAdded(key);
    if (isOnHeap(kind)) this.putOnHeap(slotIndex, key, hash, value as string | Collection, kind);
    this.stored?.added(slotIndex, key, hash);
    slot.grow();
  }

  /** Works like {@link add}, for a value as an entry holds it. */
  addCopy(
    slotIndex: number,
    key: string,
    hash: number,
    value: InlineValue,
    deadlineMs: number,
  ): void {
    const { kind, view, from, capacity } = value;
    const slot = this.slotForWrite(slotIndex);
    slot.add(key, hash, capacity, deadlineMs, deadlineMs);
    this.cursor.copy(kind, view, from, capacity);
    this.counts.add(slotIndex, 1, deadlineMs);
    this.memory.keyAdded(key);
    this.stored?.added(slotIndex, key, hash);
    slot.grow();
  }

  /** Replaces the value and the deadline of the key. */
  replace(slotIndex: number, key: string, hash: number, value: Value, deadlineMs: number): void {
    const { cursor } = this;
    const kind = this.kindOf(value);
    const capacity = roomFor(value, kind);
    this.willChange(slotIndex, key, hash);
    if (deadlineMs === Infinity && cursor.overwrite(kind, capacity, value)) return;
    if (kind !== cursor.kind || capacity !== cursor.capacity) this.moveBehind();
    this.memory.valueRemoved(cursor.heapValue);
    cursor.write(kind, capacity, value);
    this.changeDeadlines(deadlineMs, firstFieldDeadline(value));
    if (isOnHeap(kind)) this.putOnHeap(slotIndex, key, hash, value as string | Collection, kind);
  }

  /** Removes the key with its deadline. */
  remove(slotIndex: number, key: string, hash: number): void {
    const { cursor } = this;
    this.willChange(slotIndex, key, hash);
    this.counts.add(slotIndex, -1, cursor.deadlineMs);
    this.memory.keyRemoved(key, cursor.heapValue);
    (this.slots[slotIndex] as Slot).remove(key);
    this.stored?.changes.removed(slotIndex, key);
  }

  /** Sets the deadline of the key. It also takes notice of changed deadlines of its fields. */
  setDeadline(slotIndex: number, key: string, hash: number, deadlineMs: number): void {
    this.willChange(slotIndex, key, hash);
    const storedMs = this.stored?.unloadedValue?.fieldMs;
    this.changeDeadlines(deadlineMs, storedMs ?? firstFieldDeadline(this.cursor.heapValue ?? ''));
  }

  /** Must be called before the collection of the key, as {@link valueOf} gave it, changes. */
  openValue(slotIndex: number, key: string, hash: number, collection: Collection): void {
    const { cursor, tracker } = this;
    const { kind } = cursor;
    this.willChange(slotIndex, key, hash);
    if (kind === packedKind) {
      collection.trackBy(tracker);
      this.memory.valueAdded(collection);
      cursor.write(openKind, cursor.capacity, collection);
      this.open.add(slotIndex, key, hash);
    } else if (kind === heapKind) {
      if (tracker.cutEpoch !== 0) this.freezeIfDue(slotIndex, key, collection);
      if (tracker.isCompact) {
        cursor.setKind(openKind);
        this.open.add(slotIndex, key, hash);
      }
    }
    this.memory.willChange(collection);
  }

  /** Returns the parts that changed since the last cut and starts a new list. */
  takeDirty(): SlotPart[] {
    const { dirty } = this;
    this.dirty = [];
    return dirty;
  }

  slotForWrite(slotIndex: number): Slot {
    return this.slots[slotIndex] ?? this.addSlot(slotIndex);
  }

  /** A rank behind all others. */
  takeRank(): number {
    return ++this.lastRank;
  }

  /** How an entry holds this value at first. */
  kindOf(value: Value): number {
    if (typeof value === 'number') return numberKind;
    const { isCompact } = this.tracker;
    if (typeof value === 'object') return isCompact ? openKind : heapKind;
    return value.length <= (isCompact ? inlineTextMax : formerInlineTextMax) ? textKind : heapKind;
  }

  /** Must be called before the entry of the key changes. */
  willChange(slotIndex: number, key: string, hash: number): void {
    this.unpackedKey = null;
    if (this.stored !== null) return this.stored.changes.willChange(slotIndex, key, hash);
    if (this.directory.permitsChanges(slotIndex, this.tracker.epoch)) return;
    (this.slots[slotIndex] as Slot).willChange(key);
  }

  private freezeIfDue(slotIndex: number, key: string, collection: Collection): void {
    const part = (this.slots[slotIndex] as Slot).partOf(key);
    if (part.captured !== null) this.tracker.freeze(collection);
  }

  private changeDeadlines(deadlineMs: number, fieldMs: number): void {
    const { cursor } = this;
    const change = Number(deadlineMs !== Infinity) - Number(cursor.deadlineMs !== Infinity);
    if (change !== 0) {
      this.counts.expiring += change;
      this.moveBehind();
    }
    cursor.setDeadlines(deadlineMs, Math.min(deadlineMs, fieldMs));
  }

  /** In the first revisions, a key moves behind the others when its entry changes its shape. */
  private moveBehind(): void {
    if (!this.tracker.isCompact) writeRank(this.cursor.bytes, this.cursor.at, this.takeRank());
  }

  private putOnHeap(
    slotIndex: number,
    key: string,
    hash: number,
    value: string | Collection,
    kind: number,
  ): void {
    this.memory.valueAdded(value);
    if (typeof value === 'object') this.tracker.adopt(value);
    else this.largest.note(slotIndex, key, value.length);
    if (kind === openKind) return this.open.add(slotIndex, key, hash);
    this.slotForWrite(slotIndex).partOf(key).mayUseHeap = true;
    if (!this.tracker.isCompact) this.open.leftOnHeap();
  }

  private addSlot(slotIndex: number): Slot {
    const slot = new Slot(this, slotIndex);
    this.memory.slotAdded();
    if (!this.hasSlots) this.tracker.hasNewTables = true;
    const slots = this.hasSlots ? (this.slots as (Slot | undefined)[]) : emptySlots.slice();
    slots[slotIndex] = slot;
    if (this.accessedMs === noTimes) this.accessedMs = new Float64Array(slotCount);
    this.slots = slots;
    return slot;
  }
}

/** An open collection gets the room of its packed form, so that its entry need not move. */
export function roomFor(value: Value, kind: number): number {
  if (kind === textKind) return (value as string).length;
  if (kind === numberKind) return numberBytes;
  if (kind === heapKind) return referenceBytes;
  return Math.max(referenceBytes, packedLengthOf(value as Collection));
}
