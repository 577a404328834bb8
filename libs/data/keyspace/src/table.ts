import { NameMap } from '@kiwi/datatypes';
import type { ChangeTracker } from './checkpoint/change-tracker.ts';
import { TablePages } from './checkpoint/written-pages.ts';
import type { AccessTable } from './access/access-table.ts';
import { Arena } from './arena/arena.ts';
import { ExpiryIndex } from './expiry-index.ts';
import { slotCount } from './key-slot.ts';
import { heapBytes, TableMemory } from './memory/table-memory.ts';
import { entryHeaderBytes, entryLength } from './slot/entry.ts';
import { directoryBytes, SlotDirectory } from './slot/slot-directory.ts';
import { Slot } from './slot/slot.ts';
import type { SlotPart } from './slot/slot-part.ts';
import type { ReadonlyValue, Value } from './value.ts';

/**
 * log2 of the slots per group. Sizes are also counted per group, so that iteration skips empty
 * parts of a sparse database.
 */
const groupShift = 7;
const groupSlots = 1 << groupShift;
const groupCount = slotCount >> groupShift;

/**
 * Memory of the array of slots with their access times and their directory, and of a deadline with
 * its key.
 */
const slotTableBytes = slotCount * 16 + directoryBytes;
const deadlineMemoryBytes = 68;
/** Memory of a key apart from key and value: the entry's header and the bucket. */
const bucketBytes = 16;
const keyOverheadBytes = entryHeaderBytes + bucketBytes;
/** The typical share of unused and deleted bytes in a page. */
const freeShare = 1 / 6;

/** Shared slots and access times of tables without keys. Never written to. */
const noTimes = new Float64Array(slotCount);
const emptySlots: readonly (Slot | undefined)[] = new Array<undefined>(slotCount).fill(undefined);

/** A key's position in a table. */
export interface KeyPosition {
  readonly slot: Slot;
  readonly key: string;
}

/**
 * The contents of a database. SWAPDB and FLUSHDB exchange this object in O(1), while the current
 * checkpoint continues with the old one. Expired keys count like all others.
 */
export class Table {
  readonly tracker: ChangeTracker;
  /** What the last checkpoint holds of this table. It has the id that its pages name. */
  readonly pages: TablePages;
  readonly expiries = new ExpiryIndex();
  /**
   * The earliest field deadline of each hash that has any. Derived from the hashes; not part of
   * checkpoints.
   */
  readonly fieldExpiries = new ExpiryIndex();
  readonly memory = new TableMemory();
  /** Memory of small keys and values. */
  readonly arena = new Arena();
  /** The seed of the key hashes. */
  readonly hashSeed: number;
  /** The fast path for common lookups. */
  readonly directory: SlotDirectory;
  /**
   * Accesses by key; null while they are not tracked. Belongs to this node; not part of
   * checkpoints.
   */
  access: AccessTable | null = null;
  /** Parts that the next cut must write. */
  dirty: SlotPart[] = [];
  slots = emptySlots;
  /**
   * For each slot, the clock of the last command that looked up a key there, Unix ms. OBJECT
   * IDLETIME uses it. Belongs to this node; not replicated.
   */
  accessedMs = noTimes;
  keyCount = 0;
  private readonly groupSizes = new Int32Array(groupCount);

  constructor(tracker: ChangeTracker, id: number) {
    this.tracker = tracker;
    this.hashSeed = tracker.hashSeed;
    this.directory = new SlotDirectory(this.arena);
    this.pages = new TablePages(id);
  }

  /** Estimated memory of the whole table, in bytes. */
  get memoryBytes(): number {
    const slots = this.slots === emptySlots ? 0 : slotTableBytes;
    return (
      slots + this.storedBytes + this.memory.total + this.deadlineBytes + (this.access?.bytes ?? 0)
    );
  }

  /** The share that is neither keys and values nor deadlines. */
  get tableBytes(): number {
    const slots = this.slots === emptySlots ? 0 : slotTableBytes;
    const { arena, access, keyCount } = this;
    const overhead = keyCount * keyOverheadBytes + arena.entryBytes * freeShare;
    return slots + this.memory.slotBytes + overhead + (access?.bytes ?? 0);
  }

  /** The share that is freed when all keys are deleted. */
  get contentBytes(): number {
    return this.storedBytes + this.memory.total - this.memory.slotBytes + this.deadlineBytes;
  }

  /** The share on the JavaScript heap. */
  get heapBytes(): number {
    return this.memory.total + this.deadlineBytes;
  }

  /** The share of deadlines. */
  get deadlineBytes(): number {
    return (this.expiries.size + this.fieldExpiries.size) * deadlineMemoryBytes;
  }

  /** Estimated memory of an existing key with its value, in bytes. */
  memoryOf(slot: Slot, key: string, value: ReadonlyValue): number {
    const deadline = slot.deadlineId(key) < 0 ? 0 : deadlineMemoryBytes;
    const entry = entryLength(key, value as Value) * (1 + freeShare) + bucketBytes;
    return Math.round(entry + heapBytes(key, value) + deadline);
  }

  /**
   * Bytes stored in the arena, not the size of its blocks. Blocks stay allocated after keys are
   * deleted, so eviction by their size would never stop.
   */
  private get storedBytes(): number {
    return this.arena.entryBytes * (1 + freeShare) + this.keyCount * bucketBytes;
  }

  /** Returns the parts that changed since the last cut and starts a new list. */
  takeDirty(): SlotPart[] {
    const { dirty } = this;
    this.dirty = [];
    return dirty;
  }

  slotForWrite(slotIndex: number): Slot {
    const slot = this.slots[slotIndex];
    return slot === undefined ? this.addSlot(slotIndex) : slot;
  }

  countInSlot(slotIndex: number): number {
    return this.slots[slotIndex]?.size ?? 0;
  }

  /** Inserts or replaces a value. Returns true if the key is new. */
  set(slotIndex: number, slot: Slot, key: string, value: Value): boolean {
    const former = slot.exchange(key, value);
    if (former === undefined) {
      this.count(slotIndex, 1);
      this.memory.keyAdded(key, value);
    } else {
      this.memory.valueReplaced(former, value);
    }
    if (slot.fieldDeadlineIds !== null || typeof value === 'object')
      this.followFields(slot, key, value);
    return former === undefined;
  }

  /** Must be called when the earliest field deadline of a hash may have changed. */
  followFields(slot: Slot, key: string, value: ReadonlyValue): void {
    const deadlineMs =
      typeof value === 'object' && value.type === 'hash' ? value.firstDeadline : Infinity;
    const id = slot.fieldDeadlineIds?.get(key);
    if (deadlineMs === Infinity) {
      if (id !== undefined) this.forgetFields(slot, key);
    } else if (id === undefined) {
      slot.fieldDeadlineIds ??= new NameMap();
      slot.fieldDeadlineIds.set(key, this.fieldExpiries.add(key, deadlineMs));
    } else if (this.fieldExpiries.deadline(id) !== deadlineMs) {
      this.fieldExpiries.change(id, deadlineMs);
    }
  }

  /** Removes a key with its deadline. Returns true if it existed. */
  remove(slotIndex: number, slot: Slot, key: string): boolean {
    const deadlineId = slot.deadlineId(key);
    const former = slot.takeOut(key);
    if (former === undefined) return false;
    this.memory.keyRemoved(key, former);
    if (deadlineId >= 0) this.forgetDeadline(slot, deadlineId);
    if (slot.fieldDeadlineIds !== null) this.forgetFields(slot, key);
    this.count(slotIndex, -1);
    return true;
  }

  /** Counts keys that were inserted directly into the slot. */
  count(slotIndex: number, change: number): void {
    this.keyCount += change;
    const group = slotIndex >> groupShift;
    this.groupSizes[group] = (this.groupSizes[group] as number) + change;
  }

  /** Sets the deadline of an existing key. */
  assignDeadline(slot: Slot, key: string, deadlineMs: number): void {
    const id = slot.deadlineId(key);
    if (id < 0) {
      slot.setDeadlineId(key, this.expiries.add(key, deadlineMs));
      slot.expiring++;
    } else {
      this.beforeChange(slot, key);
      this.expiries.change(id, deadlineMs);
    }
  }

  /** Removes the deadline of a key. Returns true if it had one. */
  dropDeadline(slot: Slot, key: string): boolean {
    const id = slot.deadlineId(key);
    if (id < 0) return false;
    slot.setDeadlineId(key, -1);
    this.forgetDeadline(slot, id);
    return true;
  }

  /** The first slot from `slotIndex` on that holds keys, or 16384. */
  nextFilledSlot(slotIndex: number): number {
    let i = slotIndex;
    while (i < slotCount) {
      if (this.groupSizes[i >> groupShift] === 0) i = ((i >> groupShift) + 1) << groupShift;
      else if (this.countInSlot(i) > 0) return i;
      else i++;
    }
    return slotCount;
  }

  /** The `position`th key in scan order. */
  keyAt(position: number): KeyPosition | undefined {
    const { slotIndex, rest } = this.placeOf(position);
    const slot = this.slots[slotIndex];
    const key = slot?.keysAt([rest])[0];
    return slot === undefined || key === undefined ? undefined : { slot, key };
  }

  /**
   * Adds up to `count` keys to `found`, starting from a random position in scan order.
   *
   * @param random uniform in [0, 1)
   */
  sample(count: number, random: () => number, found: string[]): void {
    const end = found.length + Math.min(count, this.keyCount);
    let place = this.placeOf(Math.floor(random() * this.keyCount));
    while (found.length < end) {
      const slot = this.slots[place.slotIndex];
      const size = Math.min(end - found.length, (slot?.size ?? 0) - place.rest);
      const positions = Array.from({ length: size }, (_, i) => place.rest + i);
      found.push(...(slot?.keysAt(positions) ?? []));
      const next = this.nextFilledSlot(place.slotIndex + 1);
      place = { slotIndex: next < slotCount ? next : this.nextFilledSlot(0), rest: 0 };
    }
  }

  /** Works like {@link sample}, for keys with a deadline. Each is drawn independently. */
  sampleExpiring(count: number, random: () => number, found: string[]): void {
    const { expiries } = this;
    for (let i = 0; i < count && expiries.size > 0; i++) {
      found.push(expiries.keyAt(Math.floor(random() * expiries.size)));
    }
  }

  /** The slot of the `position`th key in scan order, and its position there. */
  private placeOf(position: number): { readonly slotIndex: number; readonly rest: number } {
    let rest = position;
    let group = 0;
    while (group < groupCount && rest >= (this.groupSizes[group] as number)) {
      rest -= this.groupSizes[group++] as number;
    }
    let slotIndex = group << groupShift;
    const end = slotIndex + groupSlots;
    while (slotIndex < end && rest >= this.countInSlot(slotIndex)) {
      rest -= this.countInSlot(slotIndex++);
    }
    return { slotIndex, rest };
  }

  private addSlot(slotIndex: number): Slot {
    const slot = new Slot(this, slotIndex);
    this.memory.slotAdded();
    const slots =
      this.slots === emptySlots ? emptySlots.slice() : (this.slots as (Slot | undefined)[]);
    slots[slotIndex] = slot;
    if (this.accessedMs === noTimes) this.accessedMs = new Float64Array(slotCount);
    this.slots = slots;
    return slot;
  }

  private beforeChange(slot: Slot, key: string): void {
    const part = slot.partOf(key);
    if (part.epoch !== this.tracker.epoch) this.tracker.touch(slot, part);
  }

  private forgetDeadline(slot: Slot, id: number): void {
    this.expiries.remove(id);
    slot.expiring--;
  }

  private forgetFields(slot: Slot, key: string): void {
    const ids = slot.fieldDeadlineIds;
    const id = ids?.get(key);
    if (ids === null || id === undefined) return;
    this.fieldExpiries.remove(id);
    ids.delete(key);
    if (ids.size === 0) slot.fieldDeadlineIds = null;
  }
}
