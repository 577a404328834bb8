import { VisibleHash } from '@kiwi/datatypes';
import type { ReadonlyHashValue } from '@kiwi/datatypes';
import type { KeyEventClass, KeyEventListener } from './key-events.ts';
import { slotCount } from './key-slot.ts';
import type { KeyspaceClock } from './keyspace-clock.ts';
import type { LookupCounter } from './lookup-counter.ts';
import type { KeyPrefetcher } from './slot/key-prefetcher.ts';
import type { Slot } from './slot/slot.ts';
import { heapBytes } from './memory/table-memory.ts';
import { Table } from './table.ts';
import type { ReadonlyValue, Value } from './value.ts';

const randomKeyTries = 100;

/** One page of a scan. */
export interface ScanPage {
  /** The cursor for the next call; 0 at the end. */
  readonly next: number;
  readonly keys: string[];
}

/**
 * The part of a `Database` that changes no key: lookups, scans and the statistics of accesses.
 * Expired keys are hidden from every method except where noted.
 */
export class DatabaseReader {
  readonly index: number;
  protected readonly clock: KeyspaceClock;
  private readonly lookups: LookupCounter;
  protected readonly expected: KeyPrefetcher;
  protected table: Table;
  protected listener: KeyEventListener | null = null;

  constructor(
    index: number,
    clock: KeyspaceClock,
    lookups: LookupCounter,
    expected: KeyPrefetcher,
    table: Table,
  ) {
    this.index = index;
    this.clock = clock;
    this.lookups = lookups;
    this.expected = expected;
    this.table = table;
  }

  /** Number of keys, including expired ones that are not deleted yet (as in Redis's DBSIZE). */
  get size(): number {
    return this.table.keyCount;
  }

  /** Number of keys with a deadline, including expired ones that are not deleted yet. */
  get expiring(): number {
    return this.table.expiries.size;
  }

  /** Estimated memory of all keys and values, in bytes. */
  get memoryBytes(): number {
    return this.table.memoryBytes;
  }

  /** The shares of the key table and of the deadlines in `memoryBytes`. */
  get tableBytes(): number {
    return this.table.tableBytes;
  }

  get deadlineBytes(): number {
    return this.table.deadlineBytes;
  }

  /** Estimated memory of a visible key with its value, in bytes; undefined if it does not exist. */
  memoryOf(key: string): number | undefined {
    const value = this.peek(key);
    const slot = this.table.slots[this.expected.slotOf(key)];
    if (value === undefined || slot === undefined) return undefined;
    return this.table.memoryOf(slot, key, value);
  }

  /** The share of {@link memoryOf} on the JavaScript heap; 0 for a small key with a small value. */
  heapMemoryOf(key: string): number {
    const value = this.peek(key);
    return value === undefined ? 0 : heapBytes(key, value);
  }

  /** The table with the keys. Only the keyspace and its checkpoints use it. */
  get contents(): Table {
    return this.table;
  }

  /** Announces that a command will soon look up this key; see `Keyspace.prefetch`. */
  expect(key: string): void {
    this.expected.add(this.table.directory, key);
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

  /** Works like {@link lookup}, but does not count as an access. */
  peek(key: string): ReadonlyValue | undefined {
    return this.find(this.expected.slotOf(key), key);
  }

  /**
   * Milliseconds since the last access to a key on this node. Without recency tracking
   * (`Keyspace.trackAccess`), it is the last access to any key of the same hash slot: one time per
   * slot costs nothing, and one per key could need more memory than the value.
   */
  idleMs(key: string): number {
    const { access } = this.table;
    const { nowMs } = this.clock;
    if (access?.kind === 'recency') return access.idleMs(key, nowMs);
    return Math.max(0, nowMs - (this.table.accessedMs[this.expected.slotOf(key)] as number));
  }

  /**
   * Sets the time since the last access. Without recency tracking, this is only possible for the
   * sole key of a hash slot.
   */
  setIdleMs(key: string, idleMs: number): void {
    const { access, slots, accessedMs } = this.table;
    const { nowMs } = this.clock;
    const slotIndex = this.expected.slotOf(key);
    if (access?.kind === 'recency') access.setIdleMs(key, idleMs, nowMs);
    else if (slots[slotIndex]?.size === 1) accessedMs[slotIndex] = nowMs - idleMs;
  }

  /** Sets what {@link frequency} returns. Has no effect without frequency tracking. */
  setFrequency(key: string, frequency: number): void {
    const { access } = this.table;
    if (access?.kind === 'frequency') access.setFrequency(key, frequency, this.clock.nowMs);
  }

  /**
   * How often a key was accessed on this node, on Redis's logarithmic scale from 0 to 255; null
   * without frequency tracking (`Keyspace.trackAccess`).
   */
  frequency(key: string): number | null {
    const { access } = this.table;
    return access?.kind === 'frequency' ? access.frequency(key, this.clock.nowMs) : null;
  }

  /**
   * Adds up to `count` random keys to `found`. They may include expired keys and duplicates.
   *
   * @param random uniform in [0, 1)
   * @param isExpiring only keys with a deadline
   */
  sample(count: number, random: () => number, isExpiring: boolean, found: string[]): void {
    if (isExpiring) this.table.sampleExpiring(count, random, found);
    else if (this.table.keyCount > 0) this.table.sample(count, random, found);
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

  /**
   * Works like {@link peek}, but counts as a hit or a miss. Commands that ask about a key use it.
   */
  inspect(key: string): ReadonlyValue | undefined {
    const value = this.peek(key);
    if (value === undefined) this.missed(key);
    else this.lookups.hits += this.lookups.weight;
    return value;
  }

  /** Whether the key exists. Does not count as an access. */
  has(key: string): boolean {
    return this.peek(key) !== undefined;
  }

  /** Whether a key has expired but is not deleted yet. */
  isOverdue(key: string): boolean {
    const slot = this.table.slots[this.expected.slotOf(key)];
    return slot !== undefined && slot.expiring > 0 && this.isHidden(slot, key);
  }

  /** The fields of a hash that have expired but are not deleted yet. */
  overdueFields(key: string): readonly string[] {
    const hash = this.peek(key);
    const { nowMs, keepsExpired } = this.clock;
    if (typeof hash !== 'object' || hash.type !== 'hash' || keepsExpired) return [];
    if (hash.firstDeadline > nowMs) return [];
    const fields: string[] = [];
    hash.forEach((_, field) => {
      if ((hash.deadlineOf(field) ?? Infinity) <= nowMs) fields.push(field);
    });
    return fields;
  }

  /** The deadline of a visible key in Unix milliseconds; null if it has none or does not exist. */
  deadline(key: string): number | null {
    const slot = this.table.slots[this.expected.slotOf(key)];
    if (slot === undefined) return null;
    const id = slot.deadlineId(key);
    if (id < 0 || this.isHidden(slot, key)) return null;
    return this.table.expiries.deadline(id);
  }

  /**
   * The average remaining time of keys with a deadline in ms, estimated from a sample; 0 if there
   * are none.
   */
  averageTimeToLive(): number {
    const deadlineMs = this.table.expiries.averageDeadline();
    return deadlineMs === null ? 0 : Math.max(0, Math.round(deadlineMs - this.clock.nowMs));
  }

  /** Number of keys in a slot, including expired ones that are not deleted yet. */
  countInSlot(slotIndex: number): number {
    return this.table.countInSlot(slotIndex);
  }

  /** The visible keys of a slot in its order. The slot must not change during the iteration. */
  *keysOfSlot(slotIndex: number): Generator<string, void, undefined> {
    const slot = this.table.slots[slotIndex];
    if (slot === undefined) return;
    for (const part of slot.parts()) {
      for (const key of part.keys()) {
        if (slot.expiring === 0 || !this.isHidden(slot, key)) yield key;
      }
    }
  }

  /** All visible keys, slot by slot. */
  *keys(): Generator<string, void, undefined> {
    let slotIndex = this.table.nextFilledSlot(0);
    while (slotIndex < slotCount) {
      yield* this.keysOfSlot(slotIndex);
      slotIndex = this.table.nextFilledSlot(slotIndex + 1);
    }
  }

  /**
   * Returns the page of a scan that starts at `cursor`, a slot number. It returns whole slots until
   * they hold at least `count` keys. Every full scan therefore returns each key that exists
   * throughout, and no state is kept between pages.
   */
  scan(cursor: number, count: number): ScanPage {
    const keys: string[] = [];
    let seen = 0;
    let slotIndex = this.table.nextFilledSlot(cursor);
    while (slotIndex < slotCount && seen < count) {
      for (const key of this.keysOfSlot(slotIndex)) keys.push(key);
      seen += this.countInSlot(slotIndex);
      slotIndex = this.table.nextFilledSlot(slotIndex + 1);
    }
    return { next: slotIndex < slotCount ? slotIndex : 0, keys };
  }

  /**
   * A visible key, uniformly distributed. If a hundred draws find only expired keys, it returns the
   * first visible key in scan order.
   *
   * @param random uniform in [0, 1)
   */
  randomKey(random: () => number): string | undefined {
    for (let tries = 0; tries < randomKeyTries && this.table.keyCount > 0; tries++) {
      const key = this.keyAt(Math.floor(random() * this.table.keyCount));
      if (key !== undefined) return key;
    }
    return this.keys().next().value ?? undefined;
  }

  /** The earliest deadline of any key or field in Unix milliseconds; Infinity without one. */
  firstDeadline(): number {
    const { expiries, fieldExpiries } = this.table;
    return Math.min(expiries.firstDeadline(), fieldExpiries.firstDeadline());
  }

  /** Reports key events to this listener from now on; null stops it. */
  listenToEvents(listener: KeyEventListener | null): void {
    this.listener = listener;
  }

  /**
   * Reports an event of a key to the listener, if there is one. Commands call it after the change,
   * in Redis's order.
   */
  notify(kind: KeyEventClass, event: string, key: string): void {
    if (this.listener !== null) this.listener.keyEvent(kind, event, this.index, key);
  }

  /** Whether the key has expired. Requests a clock tick if the log does not know that yet. */
  protected isHidden(slot: Slot, key: string): boolean {
    const id = slot.deadlineId(key);
    if (id < 0) return false;
    const deadlineMs = this.table.expiries.deadline(id);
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
    const { table } = this;
    const value = table.directory.get(slotIndex, key, this.expected.hashOf(key));
    if (value !== undefined) return value;
    const slot = table.slots[slotIndex];
    if (slot === undefined || (slot.expiring > 0 && this.isHidden(slot, key))) return undefined;
    return slot.get(key);
  }

  /** Records a read or write of an existing key. */
  protected accessed(slotIndex: number, key: string): void {
    if (!this.lookups.touches) return;
    const { table, clock } = this;
    table.accessedMs[slotIndex] = clock.nowMs;
    if (table.access !== null) table.access.accessed(key, clock.nowMs);
  }

  /** The `position`th key in scan order if it is visible. */
  private keyAt(position: number): string | undefined {
    const found = this.table.keyAt(position);
    return found === undefined || this.isHidden(found.slot, found.key) ? undefined : found.key;
  }
}
