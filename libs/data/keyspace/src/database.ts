import { ChangeCounter } from './change-counter.ts';
import { DatabaseReader } from './database-reader.ts';
import type { KeyObserver } from './key-observer.ts';
import type { Slot } from './slot/slot.ts';
import { Table } from './table.ts';
import type { Value, ValueType } from './value.ts';

/**
 * One numbered database. This class changes keys; {@link DatabaseReader} looks them up.
 *
 * Expired keys are hidden from every method except where noted. Only a write that replaces them or
 * `Keyspace.expireDue` deletes them. Both happen at the same log position on every node.
 *
 * Fields are `private`, not `#private`: this is the hottest class of the engine, and plain fields
 * measure faster.
 */
export class Database extends DatabaseReader {
  private readonly changeCounter = new ChangeCounter();
  private observer: KeyObserver | null = null;

  /** Number of modifications; see `Keyspace.changes`. */
  get changes(): number {
    return this.changeCounter.total;
  }

  /**
   * Sets the number of modifications since `changes` was `before`, for a command that Redis counts
   * in another way.
   */
  recountChanges(before: number, changes: number): void {
    this.changeCounter.recount(before, changes);
  }

  /**
   * The value of a key whose collection the caller is about to change in place. The key counts as
   * changed, and the current checkpoint preserves the old content. Valid only during the running
   * command.
   *
   * @param type the type that the caller can change. It must refuse a value of another type, which
   *   is therefore left out of {@link changes}.
   */
  lookupForWrite(key: string, type?: ValueType): Value | undefined {
    const slotIndex = this.expected.slotOf(key);
    const value = this.find(slotIndex, key);
    if (value === undefined) return undefined;
    this.accessed(slotIndex, key);
    if (typeof value === 'object') {
      this.table.tracker.beforeChange(this.table.slots[slotIndex] as Slot, key, value);
      this.table.memory.willChange(value);
      if (type === undefined || value.type === type) this.changeCounter.willChange(value);
      if (this.observer !== null) this.observer.keyChanged(this.index, key);
    }
    return value;
  }

  /** Must be called after the deadlines of a hash's fields changed in place. */
  fieldDeadlinesChanged(key: string): void {
    const slot = this.table.slots[this.expected.slotOf(key)];
    const value = slot?.get(key);
    if (slot !== undefined && value !== undefined) this.table.followFields(slot, key, value);
  }

  /** Inserts or replaces a value. Keeps a deadline that has not passed. */
  putKeepingTtl(key: string, value: Value): void {
    const slotIndex = this.expected.slotOf(key);
    if (this.overwrite(slotIndex, key, value)) return;
    const slot = this.table.slotForWrite(slotIndex);
    if (this.listener !== null) this.announce(slot, key);
    if (slot.expiring > 0 && this.isHidden(slot, key)) this.table.dropDeadline(slot, key);
    this.store(slotIndex, slot, key, value);
    if (typeof value === 'object') this.changeCounter.keyMade(value);
  }

  /** Inserts or replaces a value and removes any deadline. */
  put(key: string, value: Value): void {
    const slotIndex = this.expected.slotOf(key);
    if (this.overwrite(slotIndex, key, value)) return;
    const slot = this.table.slotForWrite(slotIndex);
    if (this.listener !== null) this.announce(slot, key);
    if (slot.expiring > 0) this.table.dropDeadline(slot, key);
    this.store(slotIndex, slot, key, value);
  }

  /** Inserts or replaces a value with a deadline in Unix milliseconds. */
  putUntil(key: string, value: Value, deadlineMs: number): void {
    const slotIndex = this.expected.slotOf(key);
    const slot = this.table.slotForWrite(slotIndex);
    if (this.listener !== null) this.announce(slot, key);
    this.store(slotIndex, slot, key, value);
    this.table.assignDeadline(slot, key, deadlineMs);
  }

  /** Removes a key; true only if it was visible. */
  delete(key: string): boolean {
    const slotIndex = this.expected.slotOf(key);
    const slot = this.table.slots[slotIndex];
    if (slot === undefined) return false;
    const hidden = slot.expiring > 0 && this.isHidden(slot, key);
    if (!this.table.remove(slotIndex, slot, key)) return false;
    this.changeCounter.keyDeleted();
    if (hidden) this.expired(key);
    else if (this.observer !== null) this.observer.keyChanged(this.index, key);
    return !hidden;
  }

  /**
   * Removes a visible key and returns its value, which may then be stored under another key or in
   * another database.
   */
  take(key: string): Value | undefined {
    const slotIndex = this.expected.slotOf(key);
    const value = this.find(slotIndex, key);
    if (value === undefined) return undefined;
    this.table.remove(slotIndex, this.table.slots[slotIndex] as Slot, key);
    if (this.observer !== null) this.observer.keyChanged(this.index, key);
    return value;
  }

  /**
   * Sets the deadline (Unix milliseconds) of a visible key. Does nothing if the key does not exist.
   */
  setDeadline(key: string, deadlineMs: number): void {
    const slot = this.table.slots[this.expected.slotOf(key)];
    if (slot === undefined || !slot.has(key) || this.isHidden(slot, key)) return;
    this.table.assignDeadline(slot, key, deadlineMs);
    this.changed(key);
  }

  /** Removes the deadline of a visible key; true if it had one. */
  clearDeadline(key: string): boolean {
    const slot = this.table.slots[this.expected.slotOf(key)];
    if (slot === undefined || slot.expiring === 0 || this.isHidden(slot, key)) return false;
    if (!this.table.dropDeadline(slot, key)) return false;
    this.changed(key);
    return true;
  }

  /** Deletes all keys at once. */
  clear(): void {
    if (this.observer !== null) this.observer.keysCleared(this.index);
    this.empty();
  }

  /** Works like {@link clear}, without notifying observers; `Keyspace.flushAll` does that. */
  empty(): void {
    const { tracker, keyCount } = this.table;
    if (keyCount === 0) return;
    this.changeCounter.add(keyCount);
    const { pages } = this.table;
    // Otherwise neither the last checkpoint nor the current one has pages of this table.
    if (pages.written.size > 0 || tracker.cutEpoch !== 0) tracker.droppedTables.push(pages);
    const { access } = this.table;
    this.table = new Table(tracker, tracker.takeTableId());
    if (access !== null) this.table.access = access.fresh(this.clock.nowMs);
  }

  /**
   * Deletes the key or field with the earliest deadline. Ties are resolved in this order: keys
   * before fields, smallest key, smallest field. Call it only if `firstDeadline` is finite. Returns
   * true if it deleted a key.
   */
  deleteFirstExpiring(): boolean {
    const { expiries, fieldExpiries } = this.table;
    const isKey = expiries.firstDeadline() <= fieldExpiries.firstDeadline();
    const key = isKey ? expiries.firstKey() : fieldExpiries.firstKey();
    const slotIndex = this.expected.slotOf(key);
    const slot = this.table.slots[slotIndex];
    if (slot === undefined) return isKey;
    if (isKey) {
      this.table.remove(slotIndex, slot, key);
      this.expired(key);
    } else this.deleteFirstField(slotIndex, slot, key);
    return isKey;
  }

  /** Deletes the field with the earliest deadline, and the key with its last field. */
  private deleteFirstField(slotIndex: number, slot: Slot, key: string): void {
    const hash = slot.get(key);
    if (typeof hash !== 'object' || hash.type !== 'hash') return;
    const field = hash.firstExpiring;
    if (field === undefined) return;
    this.table.tracker.beforeChange(slot, key, hash);
    this.table.memory.willChange(hash);
    hash.delete(field);
    if (hash.size === 0) this.table.remove(slotIndex, slot, key);
    else this.table.followFields(slot, key, hash);
    this.changeCounter.add(1);
    if (this.observer !== null) this.observer.keyExpired(this.index, key, field);
    this.notify('h', 'hexpired', key);
    if (hash.size === 0) this.notify('g', 'del', key);
  }

  /** Exchanges all keys with another database in O(1). */
  swapContents(other: Database): void {
    [this.table, other.table] = [other.table, this.table];
    this.changeCounter.add(1);
  }

  /** Reports changes of keys to this observer from now on; null stops it. */
  observeKeys(observer: KeyObserver | null): void {
    this.observer = observer;
  }

  /** Replaces the content of the database. */
  replaceContents(table: Table): void {
    this.table = table;
    this.changeCounter.add(1);
  }

  /** Emits `expired` if the write replaces an expired key, and `new` if the key did not exist. */
  private announce(slot: Slot, key: string): void {
    const isExpired = slot.expiring > 0 && this.isHidden(slot, key);
    if (isExpired) this.notify('x', 'expired', key);
    if (isExpired || !slot.has(key)) this.notify('n', 'new', key);
  }

  private expired(key: string): void {
    if (this.observer !== null) this.observer.keyExpired(this.index, key);
    this.notify('x', 'expired', key);
  }

  /**
   * Replaces a value in place. Returns false if the key is new, or if its value does not fit the
   * fast path.
   */
  private overwrite(slotIndex: number, key: string, value: Value): boolean {
    const { table } = this;
    const hash = this.expected.hashOf(key);
    if (!table.directory.overwrite(slotIndex, key, hash, value, table.tracker.epoch)) return false;
    this.accessed(slotIndex, key);
    this.changed(key);
    return true;
  }

  private store(slotIndex: number, slot: Slot, key: string, value: Value): void {
    if (typeof value === 'object') this.table.tracker.adopt(value);
    const isNew = this.table.set(slotIndex, slot, key, value);
    if (isNew) {
      const { access, accessedMs, keyCount } = this.table;
      accessedMs[slotIndex] = this.clock.nowMs;
      if (access !== null) access.added(key, this.clock.nowMs, keyCount);
    } else this.accessed(slotIndex, key);
    this.changed(key);
  }

  private changed(key: string): void {
    this.changeCounter.add(1);
    if (this.observer !== null) this.observer.keyChanged(this.index, key);
  }
}
