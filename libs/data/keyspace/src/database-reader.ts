import { VisibleHash } from '@kiwi/datatypes';
import type { ReadonlyHashValue } from '@kiwi/datatypes';
import { storedOf } from './disk/stored-table.ts';
import { anyDeadlineFlag, textKind } from './entries/entry.ts';
import type { KeyWarmer } from './entries/key-warmer.ts';
import { StringBytes } from './entries/string-bytes.ts';
import { KeyAccesses } from './key-accesses.ts';
import type { KeyEventClass, KeyEventListener } from './key-observer.ts';
import { KeySizes } from './key-sizes.ts';
import { slotCount } from './key-slot.ts';
import type { SlotFilter } from './key-slot.ts';
import type { KeyspaceClock } from './keyspace-clock.ts';
import type { LookupCounter } from './lookup-counter.ts';
import { keysOfSlot, scanTable } from './table/key-order.ts';
import type { ListedKey } from './table/key-order.ts';
import { drawKey, firstKey, sampleExpiringKeys, sampleKeys } from './table/random-key.ts';
import type { Table } from './table/table.ts';
import { lengthOf, typeWithTag } from './types/value-types.ts';
import { typeOf } from './value.ts';
import type { ReadonlyValue, Value, ValueType } from './value.ts';

const randomKeyTries = 100;

/** One page of a scan. */
export interface ScanPage<Key = string> {
  /** The cursor for the next call; 0 at the end. */
  readonly next: number;
  readonly keys: Key[];
}

export interface KeyFacts {
  readonly type: ValueType;
  /** The stored elements, or the bytes of a string. */
  readonly length: number;
  /** It is Infinity without a deadline. */
  readonly deadlineMs: number;
  /** It is null if the value is only on disk. */
  readonly value: ReadonlyValue | null;
}

/**
 * The part of a `Database` that changes no key: lookups and scans.
 * Expired keys are hidden from every method except where noted.
 */
export class DatabaseReader {
  readonly index: number;
  protected readonly clock: KeyspaceClock;
  private readonly lookups: LookupCounter;
  protected readonly expected: KeyWarmer;
  protected table: Table;
  protected listener: KeyEventListener | null = null;
  /** The slots that listings cover; see `Keyspace.moving.shownSlots`. */
  shownSlots: SlotFilter | null = null;
  readonly sizes: KeySizes;
  readonly accesses: KeyAccesses;

  constructor(
    index: number,
    clock: KeyspaceClock,
    lookups: LookupCounter,
    expected: KeyWarmer,
    table: Table,
  ) {
    this.index = index;
    this.clock = clock;
    this.lookups = lookups;
    this.expected = expected;
    this.table = table;
    this.sizes = new KeySizes(this);
    this.accesses = new KeyAccesses(this, clock, expected);
  }

  /** Number of keys, including expired ones that are not deleted yet (as in Redis's DBSIZE). */
  get size(): number {
    return this.table.counts.keys;
  }

  /** Works like {@link size}, for the slots that are shown. */
  get shownSize(): number {
    return this.table.counts.shownKeys(this.shownSlots);
  }

  /** Number of keys with a deadline, including expired ones that are not deleted yet. */
  get expiring(): number {
    return this.table.counts.expiring;
  }

  /** Number of hashes that have a field with a deadline. Null if the data are on disk. */
  get expiringHashes(): number | null {
    return this.table.stored === null ? this.table.memory.expiringHashes : null;
  }

  /** Estimated memory of all keys and values, in bytes. */
  get memoryBytes(): number {
    return this.table.memory.total;
  }

  /** The shares of the key table and of the deadlines in `memoryBytes`. */
  get tableBytes(): number {
    return this.table.memory.tableBytes;
  }

  get deadlineBytes(): number {
    return this.table.memory.deadlineBytes;
  }

  /** The table with the keys. Only the keyspace and its checkpoints use it. */
  get contents(): Table {
    return this.table;
  }

  /** Announces that a command will soon look up this key; see `Keyspace.warm`. */
  expect(key: string): void {
    this.expected.add(this.table, key);
  }

  /** Whether an existing key is in memory at present. It differs between nodes. */
  isInMemory(key: string): boolean {
    return this.table.seekInMemory(this.expected.slotOf(key), key, this.expected.hashOf(key));
  }

  /**
   * Starts reading from disk what a lookup of this key will need. Returns null if that is nothing.
   * The promise never rejects.
   */
  prefetch(key: string): Promise<void> | null {
    const stored = storedOf(this.table);
    if (stored === null || this.isInMemory(key)) return null;
    return stored.prefetch(this.expected.slotOf(key), key);
  }

  /**
   * The value of a key, for reading. Use `Database.lookupForWrite` to change a collection in place.
   */
  lookup(key: string): ReadonlyValue | undefined {
    const slotIndex = this.expected.slotOf(key);
    const value = this.find(slotIndex, key);
    if (value === undefined) {
      this.missed(key);
      return undefined;
    }
    this.lookups.hits += this.lookups.weight;
    this.accessed(slotIndex, key);
    return value;
  }

  /** Works like {@link lookup}, but does not copy a string that lies in the arena. */
  lookupBytes(key: string): StringBytes | ReadonlyValue | undefined {
    if (!this.touch(key)) return undefined;
    const { cursor, entries } = this.table;
    if (cursor.kind !== textKind) return this.table.valueOf(key);
    return new StringBytes(entries, cursor.slab, cursor.at);
  }

  /**
   * Works like {@link lookup}, but does not copy a packed collection. The loan ends when another
   * key is borrowed. Only `type` and `size` are left then, and any use of the elements throws.
   */
  borrow(key: string): ReadonlyValue | undefined {
    return this.touch(key) ? this.table.lent.lend(key) : undefined;
  }

  /** Works like {@link lookup}, but does not count as an access. */
  peek(key: string): ReadonlyValue | undefined {
    return this.find(this.expected.slotOf(key), key);
  }

  /**
   * Adds up to `count` random keys to `found`. They may include expired keys and duplicates.
   *
   * @param random uniform in [0, 1)
   * @param isExpiring only keys with a deadline
   */
  sample(count: number, random: () => number, isExpiring: boolean, found: string[]): void {
    (isExpiring ? sampleExpiringKeys : sampleKeys)(this.table, count, random, found);
  }

  /**
   * A hash without its expired fields that are not deleted yet; usually the hash itself. Requests a
   * clock tick if the log does not know yet that they expired, as for keys.
   */
  visibleHash(hash: ReadonlyHashValue): ReadonlyHashValue {
    const deadlineMs = hash.firstDeadline;
    const { nowMs, appliedMs } = this.clock;
    if (deadlineMs > nowMs || this.clock.keepsExpired) return hash;
    if (nowMs > appliedMs && hash.dueCount(nowMs) > hash.dueCount(appliedMs)) {
      this.clock.tickWanted = true;
    }
    return new VisibleHash(hash, nowMs);
  }

  /** Whether a key or field with this deadline (Unix milliseconds) is expired. */
  hasPassed(deadlineMs: number): boolean {
    return deadlineMs <= this.clock.nowMs && !this.clock.keepsExpired;
  }

  /** Works like {@link has}, but counts as a hit or a miss, as in EXISTS and TTL. */
  inspect(key: string): boolean {
    const exists = this.has(key);
    if (exists) this.lookups.hits += this.lookups.weight;
    else this.missed(key);
    return exists;
  }

  /** Works like {@link inspect}, but counts as an access too. */
  touch(key: string): boolean {
    const exists = this.inspect(key);
    if (exists) this.accessed(this.expected.slotOf(key), key);
    return exists;
  }

  /** The type of a visible key. It loads no large value, and does not count as an access. */
  typeOf(key: string): ValueType | undefined {
    if (!this.has(key)) return undefined;
    if (this.table.cursor.kind === textKind) return 'string';
    const tag = storedOf(this.table)?.unloadedValue?.tag;
    return tag === undefined ? typeOf(this.table.valueOf(key)) : typeWithTag(tag);
  }

  /**
   * The number of visible elements, or of a string's bytes: 0 without the key, and null if it has
   * another type. It works like {@link borrow}, and loads a large value only if its record cannot
   * tell.
   */
  lookupLength(key: string, type: ValueType): number | null {
    if (!this.touch(key)) return 0;
    if (type === 'string' && this.table.cursor.kind === textKind) return this.table.cursor.capacity;
    const unloaded = storedOf(this.table)?.unloadedValue ?? null;
    if (unloaded !== null) {
      if (typeWithTag(unloaded.tag) !== type) return null;
      if (unloaded.length !== undefined && !this.hasPassed(unloaded.fieldMs))
        return unloaded.length;
    }
    const value = this.table.lent.lend(key);
    if (typeOf(value) !== type) return null;
    const isHash = typeof value === 'object' && value.type === 'hash';
    return isHash ? this.visibleHash(value).size : lengthOf(value);
  }

  /** Describes a visible key with one lookup. It is no access, and seldom loads a large value. */
  factsOf(key: string): KeyFacts | undefined {
    if (!this.has(key)) return undefined;
    const { deadlineMs } = this.table.cursor;
    const { tag = 0, length } = storedOf(this.table)?.unloadedValue ?? {};
    if (length !== undefined) return { type: typeWithTag(tag), length, deadlineMs, value: null };
    const value = this.table.valueOf(key);
    return { type: typeOf(value), length: lengthOf(value), deadlineMs, value };
  }

  /** Whether the key exists. Does not count as an access. */
  has(key: string): boolean {
    return this.seekVisible(this.expected.slotOf(key), key);
  }

  /** Whether a key has expired but is not deleted yet. */
  isOverdue(key: string): boolean {
    return this.seek(this.expected.slotOf(key), key) && this.isHidden();
  }

  /** Whether a key has {@link overdueFields}. It does not load the value. */
  hasOverdueFields(key: string): boolean {
    return this.has(key) && this.hasPassed(this.table.cursor.firstDeadlineMs);
  }

  /**
   * The fields of a hash that have expired but are not deleted yet.
   *
   * @param names the fields to look at. Without them, the cost has no limit.
   */
  overdueFields(key: string, names?: readonly string[]): readonly string[] {
    if (!this.hasOverdueFields(key)) return [];
    const hash = this.table.valueOf(key);
    const { nowMs } = this.clock;
    if (typeof hash !== 'object' || hash.type !== 'hash') return [];
    if (hash.firstDeadline > nowMs) return [];
    if (names === undefined) return hash.dueFields(nowMs);
    return names.filter((name) => (hash.deadlineOf(name) ?? Infinity) <= nowMs);
  }

  /** The deadline of a visible key in Unix milliseconds; null if it has none or does not exist. */
  deadline(key: string): number | null {
    const deadlineMs = this.has(key) ? this.table.cursor.deadlineMs : Infinity;
    return deadlineMs === Infinity ? null : deadlineMs;
  }

  /**
   * The average remaining time of keys with a deadline in ms, estimated from a sample; 0 if there
   * are none.
   */
  averageTimeToLive(): number {
    const deadlineMs = this.table.entries.expiries.averageDeadline();
    return deadlineMs === null ? 0 : Math.max(0, Math.round(deadlineMs - this.clock.nowMs));
  }

  /** Number of keys in a slot, including expired ones that are not deleted yet. */
  countInSlot(slotIndex: number): number {
    return this.table.counts.inSlot(slotIndex);
  }

  /** The visible keys of a slot in its order. The slot must not change during the iteration. */
  *keysOfSlot(slotIndex: number): Generator<string, void, undefined> {
    for (const { key, deadlineMs } of keysOfSlot(this.table, slotIndex)) {
      if (!this.hides(deadlineMs)) yield key;
    }
  }

  /** All visible keys of the slots that are shown, slot by slot. */
  *keys(): Generator<string, void, undefined> {
    const { counts } = this.table;
    for (let slot = counts.nextShownSlot(0, this.shownSlots); slot < slotCount;) {
      yield* this.keysOfSlot(slot);
      slot = counts.nextShownSlot(slot + 1, this.shownSlots);
    }
  }

  /**
   * Returns the page of a scan that starts at `cursor`, with about `count` keys or more. Every full
   * scan returns each key that exists throughout, and no state is kept between pages.
   *
   * @param prefix the keys without it count, but are left out
   */
  scan(cursor: number, count: number, prefix = ''): ScanPage {
    const { next, keys } = this.scanInPlace(cursor, count, prefix);
    return { next, keys: keys.map(({ key }) => key) };
  }

  /**
   * Works like {@link scan}, but leaves keys in the arena. They are valid until the next write.
   *
   * @param isCoarse see `scanTable`
   */
  scanInPlace(
    cursor: number,
    count: number,
    prefix: string,
    isCoarse = false,
  ): ScanPage<ListedKey> {
    const keys: ListedKey[] = [];
    const visit = (listed: ListedKey) => {
      if (!this.hides(listed.deadlineMs)) keys.push(listed);
    };
    const next = scanTable(this.table, cursor, count, this.shownSlots, visit, prefix, isCoarse);
    return { next, keys };
  }

  /**
   * A random visible key. If a hundred draws find only expired keys, it returns the first visible
   * key in scan order.
   *
   * @param random uniform in [0, 1)
   * @param onSearch is called before that search, which may pass all keys
   */
  randomKey(random: () => number, onSearch?: () => void): string | undefined {
    if (this.shownSize === 0) return undefined;
    for (let tries = 0; tries < randomKeyTries; tries++) {
      const drawn = drawKey(this.table, random, this.shownSlots);
      if (drawn !== undefined && !this.hides(drawn.deadlineMs)) return drawn.key;
    }
    onSearch?.();
    return firstKey(this.table, this.shownSlots, (deadlineMs) => !this.hides(deadlineMs))?.key;
  }

  /**
   * The earliest deadline of any key or field in Unix milliseconds; Infinity without one. With keys
   * on disk, it is exact if it is due by the log's clock, and otherwise possibly too early.
   */
  firstDeadline(): number {
    const { entries } = this.table;
    const stored = storedOf(this.table);
    if (stored === null) return entries.expiries.soonestDeadline;
    stored.firstDeadlines.loadDue(this.clock.appliedMs);
    return Math.min(entries.expiries.soonestDeadline, stored.firstDeadlines.nextMs);
  }

  /** Reports key events to this listener from now on; null stops it. */
  listenToEvents(listener: KeyEventListener | null): void {
    this.listener = listener;
  }

  /**
   * Reports an event of a key to the listener, if there is one. Commands call it after the change,
   * in Redis's order.
   */
  notify(kind: KeyEventClass, event: string, key: string, fields?: readonly string[]): void {
    if (this.listener !== null) this.listener.keyEvent(kind, event, this.index, key, fields);
  }

  get hasListener(): boolean {
    return this.listener !== null;
  }

  /** Works like {@link typeOf}, but returns undefined while nobody listens. */
  typeForEvents(key: string): ValueType | undefined {
    return this.listener === null ? undefined : this.typeOf(key);
  }

  /**
   * Reports that a write has replaced the whole value of a key.
   * @param former what {@link typeForEvents} returned before the write
   */
  notifyOverwritten(
    key: string,
    former: ValueType | undefined,
    type = this.typeForEvents(key),
  ): void {
    if (former === undefined) return;
    this.notify('o', 'overwritten', key);
    if (type !== former) this.notify('c', 'type_changed', key);
  }

  /** Points the table's cursor at a key, even an expired one. Returns false if there is none. */
  protected seek(slotIndex: number, key: string): boolean {
    return this.table.seek(slotIndex, key, this.expected.hashOf(key));
  }

  protected seekVisible(slotIndex: number, key: string): boolean {
    return this.seek(slotIndex, key) && !this.isHidden();
  }

  /** Whether the key at the table's cursor has expired. */
  protected isHidden(): boolean {
    const { cursor } = this.table;
    return cursor.has(anyDeadlineFlag) && this.hides(cursor.deadlineMs);
  }

  /** Whether a deadline has passed. Requests a clock tick if the log does not know that yet. */
  private hides(deadlineMs: number): boolean {
    if (deadlineMs > this.clock.nowMs || this.clock.keepsExpired) return false;
    if (deadlineMs > this.clock.appliedMs) this.clock.tickWanted = true;
    return true;
  }

  private missed(key: string): void {
    const { weight } = this.lookups;
    this.lookups.misses += weight;
    if (weight === 1) this.notify('m', 'keymiss', key);
  }

  /** The value of a visible key. */
  protected find(slotIndex: number, key: string): Value | undefined {
    return this.seekVisible(slotIndex, key) ? this.table.valueOf(key) : undefined;
  }

  /** Records a read or write of an existing key. */
  protected accessed(slotIndex: number, key: string): void {
    if (!this.lookups.touches) return;
    const { table, clock } = this;
    table.accessedMs[slotIndex] = clock.nowMs;
    if (table.access !== null) table.access.accessed(key, clock.nowMs);
  }
}
