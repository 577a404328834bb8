import { sliceOf } from '@kiwi/datatypes';
import type { ByteRange } from '@kiwi/datatypes';
import { ChangeCounter } from './change-counter.ts';
import { DatabaseReader } from './database-reader.ts';
import { storedOf } from './disk/stored-table.ts';
import { isInline, textKind } from './entries/entry.ts';
import { StringBytes } from './entries/string-bytes.ts';
import { ExpiryCounts } from './expiry-counts.ts';
import type { KeyChange, KeyObserver } from './key-observer.ts';
import { canResizeString, writeResizedString } from './table/resized-string.ts';
import { Table } from './table/table.ts';
import { typeOf } from './value.ts';
import type { Value, ValueType } from './value.ts';

type OtherTypes = 'signalled' | 'untouched';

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
  /** The keyspace sets them. Null stands for none, and costs a write one comparison. */
  observers: readonly KeyObserver[] | null = null;
  readonly expiryCounts = new ExpiryCounts();
  /** The fields of one hash that have just expired, for one event. */
  private unreported: { readonly key: string; readonly fields: string[] } | null = null;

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

  /** Lets go of the collection that changed last, so that it can leave memory. */
  releaseChanged(): void {
    this.changeCounter.settle();
  }

  /**
   * The value of a key whose collection the caller is about to change in place. The key counts as
   * changed, and the current checkpoint preserves the old content. Valid only during the running
   * command.
   *
   * @param type the type that the caller can change. It must refuse a value of another type, which
   *   is therefore left out of {@link changes}.
   * @param otherTypes whether clients that watch a collection of another type notice the attempt
   */
  lookupForWrite(
    key: string,
    type?: ValueType,
    otherTypes: OtherTypes = 'signalled',
  ): Value | undefined {
    if (this.observers !== null) this.willChange(key);
    const slotIndex = this.expected.slotOf(key);
    const value = this.find(slotIndex, key);
    return value === undefined ? undefined : this.open(slotIndex, key, value, type, otherTypes);
  }

  /**
   * Works like {@link lookupForWrite}, but a packed collection changes where it lies. It is the
   * object that {@link borrow} gives, and its loan ends in the same way.
   */
  borrowForWrite(key: string, type: ValueType, otherTypes: OtherTypes): Value | undefined {
    if (this.observers !== null) this.willChange(key);
    const slotIndex = this.expected.slotOf(key);
    if (!this.seekVisible(slotIndex, key)) return undefined;
    return this.open(slotIndex, key, this.table.lent.lend(key), type, otherTypes);
  }

  /** Works like {@link lookupForWrite}, for upkeep that is neither a change nor an access. */
  lookupForUpkeep(key: string): Value | undefined {
    if (this.observers !== null) this.willChange(key);
    const slotIndex = this.expected.slotOf(key);
    const value = this.find(slotIndex, key);
    if (typeof value === 'object')
      this.table.lent.open(slotIndex, key, this.expected.hashOf(key), value);
    return value;
  }

  /**
   * The bytes of a string that the caller is about to change in place. The key counts as written,
   * as by {@link putKeepingTtl}. Requires that `lookupBytes` gives bytes for it.
   */
  overwriteBytes(key: string): StringBytes {
    const slotIndex = this.expected.slotOf(key);
    const { table } = this;
    // Observers may look up other keys, so they come before the cursor is set.
    this.changed(key);
    if (!this.seekVisible(slotIndex, key) || table.cursor.kind !== textKind) {
      throw new RangeError('the key has no string in the arena');
    }
    table.willChange(slotIndex, key, this.expected.hashOf(key));
    this.accessed(slotIndex, key);
    return new StringBytes(table.entries, table.cursor.slab, table.cursor.at);
  }

  /**
   * Works like {@link putKeepingTtl}, for a string that grows a little at a time. It seldom moves,
   * so it leaves little to compact. The given bytes must lie outside the arena.
   */
  putGrowing(key: string, value: ByteRange): void {
    if (this.has(key) && canResizeString(this.table, value.length)) {
      this.overwriteBytes(key);
      writeResizedString(this.table, value);
    } else this.putKeepingTtl(key, sliceOf(value, 0, value.length));
  }

  /** Call it when a field gets a TTL; see `KeyspaceClock.ttlsSet`. */
  countFieldTtl(): void {
    this.clock.ttlsSet++;
  }

  /** The same for all fields of a value that has been copied or restored. */
  countFieldTtlsOf(value: Value): void {
    if (typeof value === 'object' && value.type === 'hash') this.clock.ttlsSet += value.expiring;
  }

  /** Must be called after the deadlines of a hash's fields changed in place. */
  fieldDeadlinesChanged(key: string): void {
    const slotIndex = this.expected.slotOf(key);
    if (!this.seek(slotIndex, key)) return;
    this.table.setDeadline(slotIndex, key, this.expected.hashOf(key), this.table.cursor.deadlineMs);
  }

  /** Inserts or replaces a value. Keeps a deadline that has not passed. */
  putKeepingTtl(key: string, value: Value): void {
    this.store(key, value, null);
    if (typeof value === 'object') this.changeCounter.keyMade(value);
  }

  /** Works like {@link putKeepingTtl}, for a value that does not derive from the former one. */
  replaceKeepingTtl(key: string, value: Value): void {
    this.notifyOverwritten(key, this.typeForEvents(key), typeOf(value));
    this.putKeepingTtl(key, value);
  }

  /** Inserts or replaces a value and removes any deadline. */
  put(key: string, value: Value): void {
    this.store(key, value, Infinity);
  }

  /** Inserts or replaces a value with a deadline in Unix milliseconds. */
  putUntil(key: string, value: Value, deadlineMs: number): void {
    this.clock.ttlsSet++;
    this.store(key, value, deadlineMs);
  }

  /** Removes a key; true only if it was visible. */
  delete(key: string): boolean {
    if (this.observers !== null) this.willChange(key);
    const slotIndex = this.expected.slotOf(key);
    if (!this.seek(slotIndex, key)) return false;
    const hidden = this.isHidden();
    // A followed Redis deletes its expired keys with DEL.
    const isOverdue = this.observers !== null && this.table.cursor.deadlineMs <= this.clock.nowMs;
    if (isOverdue) this.willExpire(slotIndex, key);
    this.table.remove(slotIndex, key, this.expected.hashOf(key));
    this.changeCounter.keyDeleted();
    if (hidden) this.expired(key);
    else if (this.observers !== null) this.tell(key, isOverdue ? 'signalled' : 'written');
    return !hidden;
  }

  /**
   * Removes a visible key and returns its value, which may then be stored under another key or in
   * another database.
   */
  take(key: string): Value | undefined {
    if (this.observers !== null) this.willChange(key);
    const slotIndex = this.expected.slotOf(key);
    const stored = storedOf(this.table);
    // A large value that has records may need them, so it must not get a key that has none.
    if (stored?.disk.isMoving && stored.hasRecords(slotIndex) && this.seek(slotIndex, key)) {
      if (!isInline(this.table.cursor.kind)) stored.disk.moveKeys(Infinity);
    }
    const value = this.find(slotIndex, key);
    if (value === undefined) return undefined;
    this.table.remove(slotIndex, key, this.expected.hashOf(key));
    if (this.observers !== null) this.tell(key, 'written');
    return value;
  }

  /** Tells the observers of a change to something that has this name, but is kept elsewhere. */
  signal(key: string): void {
    this.tell(key, 'signalled');
  }

  /** Tells the observers that a move of slots is about to change a key. */
  moving(key: string): void {
    if (this.observers !== null) this.willChange(key);
    this.observers?.forEach((one) => one.keyMoved?.(this.index, key));
  }

  /**
   * Sets the deadline (Unix milliseconds) of a visible key. Does nothing if the key does not exist.
   */
  setDeadline(key: string, deadlineMs: number): void {
    if (this.observers !== null) this.willChange(key);
    const slotIndex = this.expected.slotOf(key);
    if (!this.seekVisible(slotIndex, key)) return;
    this.clock.ttlsSet++;
    this.table.setDeadline(slotIndex, key, this.expected.hashOf(key), deadlineMs);
    this.changed(key);
  }

  /** Removes the deadline of a visible key; true if it had one. */
  clearDeadline(key: string): boolean {
    if (this.deadline(key) === null) return false;
    this.setDeadline(key, Infinity);
    return true;
  }

  /** Deletes all keys at once. */
  clear(): void {
    this.observers?.forEach((one) => one.keysCleared?.(this.index));
    this.empty();
  }

  /** Works like {@link clear}, without notifying observers; `Keyspace.flushAll` does that. */
  empty(): void {
    const { tracker } = this.table;
    if (this.size === 0) return;
    this.changeCounter.add(this.size);
    const { pages } = this.table;
    // Otherwise neither the last checkpoint nor the current one has pages of this table.
    const hasPages = pages.written.size > 0 || tracker.cutEpoch !== 0;
    if (hasPages && this.table.stored === null) tracker.droppedTables.push(pages);
    const { access, entries } = this.table;
    const stored = storedOf(this.table);
    tracker.dropped.add(entries.usedBytes);
    this.table = new Table(tracker, tracker.takeTableId());
    stored?.disk.replace(stored, this.table);
    if (access !== null) this.table.access = access.fresh(this.clock.nowMs);
  }

  /**
   * Deletes the key or field with the earliest deadline. Ties are resolved in this order: keys
   * before fields, smallest key, smallest field. Call it only if `firstDeadline` is finite. Returns
   * true if it deleted a key.
   *
   * @param mayOpen see `Keyspace.expireDue`
   */
  deleteFirstExpiring(mayOpen: (key: string) => boolean = () => true): boolean {
    const { expiries } = this.table.entries;
    const key = expiries.keyAt(0);
    const isKey = expiries.deadlineAt(0) === expiries.soonestDeadline || !mayOpen(key);
    if (this.observers !== null) this.willChange(key);
    const slotIndex = this.expected.slotOf(key);
    this.seek(slotIndex, key);
    if (isKey) {
      this.willExpire(slotIndex, key);
      this.table.remove(slotIndex, key, this.expected.hashOf(key));
      this.expired(key);
      this.expiryCounts.keysInBackground++;
    } else this.deleteFirstField(slotIndex, key);
    return isKey;
  }

  /** Deletes the field with the earliest deadline, and the key with its last field. */
  private deleteFirstField(slotIndex: number, key: string): void {
    const { table } = this;
    const hash = table.valueOf(key);
    if (typeof hash !== 'object' || hash.type !== 'hash') return;
    const field = hash.firstExpiring;
    if (field === undefined) return;
    const deadlineMs = hash.firstDeadline;
    table.openValue(slotIndex, key, this.expected.hashOf(key), hash);
    hash.delete(field);
    if (hash.size === 0) table.remove(slotIndex, key, this.expected.hashOf(key));
    else table.setDeadline(slotIndex, key, this.expected.hashOf(key), table.cursor.deadlineMs);
    this.changeCounter.add(1);
    this.observers?.forEach((one) => one.keyExpired?.(this.index, key, field));
    this.expiryCounts.fields++;
    this.expiryCounts.fieldsInBackground++;
    if (this.listener === null) return;
    if (this.unreported?.key !== key) this.reportExpiredFields();
    (this.unreported ??= { key, fields: [] }).fields.push(field);
    if (hash.firstDeadline !== deadlineMs) this.reportExpiredFields();
    if (hash.size === 0) this.notify('g', 'del', key);
  }

  /** Call it after the last {@link deleteFirstExpiring}, which may have more fields to wait for. */
  reportExpiredFields(): void {
    const { unreported } = this;
    this.unreported = null;
    if (unreported !== null) this.notify('h', 'hexpired', unreported.key, unreported.fields);
  }

  /** Exchanges all keys with another database in O(1). */
  swapContents(other: Database): void {
    const own = this.table;
    this.table = other.table;
    other.table = own;
    this.table.tracker.hasNewTables = true;
    this.changeCounter.add(1);
  }

  /** Replaces the content of the database. */
  replaceContents(table: Table): void {
    this.table = table;
    table.tracker.hasNewTables = true;
    this.changeCounter.add(1);
  }

  /** Emits `expired` if the write replaces an expired key, and `new` if the key did not exist. */
  private announce(slotIndex: number, key: string): void {
    const exists = this.seek(slotIndex, key);
    const isExpired = exists && this.isHidden();
    if (isExpired) this.notify('x', 'expired', key);
    if (isExpired || !exists) this.notify('n', 'new', key);
  }

  /** Observers may look up keys, so it comes before the cursor is set. */
  private willChange(key: string): void {
    for (const one of this.observers ?? []) one.keyWillChange?.(this.index, key);
  }

  /** Leaves the table's cursor at the key. */
  private willExpire(slotIndex: number, key: string): void {
    if (this.observers === null) return;
    for (const one of this.observers) {
      if (one.keyWillExpire === undefined) continue;
      one.keyWillExpire(this.index, key);
      this.seek(slotIndex, key);
    }
  }

  private expired(key: string): void {
    this.expiryCounts.keys++;
    this.observers?.forEach((one) => one.keyExpired?.(this.index, key));
    this.notify('x', 'expired', key);
  }

  /** @param deadlineMs null keeps a deadline that has not passed */
  private store(key: string, value: Value, deadlineMs: number | null): void {
    if (this.observers !== null) this.willChange(key);
    const { table } = this;
    const slotIndex = this.expected.slotOf(key);
    const hash = this.expected.hashOf(key);
    if (this.listener !== null) {
      this.announce(slotIndex, key);
      if (deadlineMs !== null) this.notifyOverwritten(key, this.typeForEvents(key), typeOf(value));
    }
    if (table.seek(slotIndex, key, hash)) {
      const isExpired = this.isHidden();
      if (isExpired) this.expiryCounts.keys++;
      if (isExpired) this.willExpire(slotIndex, key);
      const untilMs = deadlineMs ?? (isExpired ? Infinity : table.cursor.deadlineMs);
      table.replace(slotIndex, key, hash, value, untilMs);
      this.accessed(slotIndex, key);
    } else {
      table.add(slotIndex, key, hash, value, deadlineMs ?? Infinity);
      table.accessedMs[slotIndex] = this.clock.nowMs;
      table.access?.added(key, this.clock.nowMs, table.memory.keys);
    }
    this.changed(key);
  }

  private open(
    slotIndex: number,
    key: string,
    value: Value,
    type: ValueType | undefined,
    otherTypes: OtherTypes,
  ): Value {
    this.accessed(slotIndex, key);
    if (typeof value !== 'object') return value;
    const isOfType = type === undefined || value.type === type;
    if (!isOfType && otherTypes === 'untouched') return value;
    this.table.lent.open(slotIndex, key, this.expected.hashOf(key), value);
    if (isOfType) this.changeCounter.willChange(value);
    if (isOfType) this.table.access?.modified(key, this.clock.nowMs);
    if (this.observers !== null) this.tell(key, isOfType ? 'opened' : 'signalled');
    return value;
  }

  private changed(key: string): void {
    this.table.access?.modified(key, this.clock.nowMs);
    this.changeCounter.add(1);
    if (this.observers !== null) this.tell(key, 'written');
  }

  private tell(key: string, change: KeyChange): void {
    for (const one of this.observers ?? []) one.keyChanged?.(this.index, key, change);
  }
}
