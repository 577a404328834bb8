import type { Section } from '@kiwi/runs';
import type { HeapValue } from '../arena/heap-values.ts';
import { changedFlag, heapKind, isOnHeap, referenceBytes } from '../entries/entry.ts';
import { slotCount } from '../key-slot.ts';
import type { Table } from '../table/table.ts';
import { KeyRecord } from './format/key-record.ts';
import { keyPlace } from './format/sections.ts';
import type { LargeValues } from './large/large-values.ts';
import type { StoredDeadlines } from './stored-deadlines.ts';

/** A key that changed, with the first deadline and the deadline that it has on disk. */
interface Change {
  readonly slotIndex: number;
  readonly key: string;
  readonly hash: number;
  readonly firstDeadlineMs: number;
  readonly deadlineMs: number;
  /** About the size of its record. */
  readonly bytes: number;
}

/**
 * Carries the changes of a table to its records. A changed entry has `changedFlag`, and stays in
 * memory until {@link write}. So a key is written once, however often one log entry changes it.
 */
export class ChangedKeys {
  /** The sum of `KeyRecord.logicalBytes` over all keys, without those that are marked. */
  logicalBytes: number;
  /**
   * While the data move to disk, only the slots below this one have records. The others are in
   * memory alone, so their changes need no writing.
   */
  recordedSlots: number = slotCount;
  readonly #table: Table;
  readonly #keys: Section;
  readonly #firstDeadlines: StoredDeadlines;
  readonly #large: LargeValues;
  readonly #indexedBytesMin: () => number;
  readonly #record = new KeyRecord();
  #changes: Change[] = [];
  /** About the size of the record of the key that is changing. */
  #formerBytes = 0;

  constructor(
    table: Table,
    keys: Section,
    firstDeadlines: StoredDeadlines,
    large: LargeValues,
    logicalBytes: number,
    indexedBytesMin: () => number,
  ) {
    this.#indexedBytesMin = indexedBytesMin;
    this.#table = table;
    this.#keys = keys;
    this.#firstDeadlines = firstDeadlines;
    this.#large = large;
    this.logicalBytes = logicalBytes;
  }

  /** The key at the table's cursor has no record yet. */
  added(slotIndex: number, key: string, hash: number): void {
    if (slotIndex >= this.recordedSlots) return;
    this.#table.cursor.setFlag(changedFlag, true);
    this.#changes.push({
      slotIndex,
      key,
      hash,
      firstDeadlineMs: Infinity,
      deadlineMs: Infinity,
      bytes: 0,
    });
  }

  /** Must be called before the key at the table's cursor changes. */
  willChange(slotIndex: number, key: string, hash: number): void {
    const { cursor } = this.#table;
    this.#formerBytes = key.length + cursor.capacity;
    if (slotIndex === this.recordedSlots) this.#large.early.abandon(cursor.heapValue);
    if (cursor.has(changedFlag) || slotIndex >= this.recordedSlots) return;
    cursor.setFlag(changedFlag, true);
    const record = this.#recordAtCursor();
    const { large, deadlineMs } = record;
    if (large !== null) this.#large.releaseUnloaded(key, large);
    else if (isOnHeap(record.kind)) record.setLarge(deadlineMs, this.#large.release(key));
    this.logicalBytes -= record.logicalBytes(key);
    this.#changes.push({
      slotIndex,
      key,
      hash,
      firstDeadlineMs: record.firstDeadlineMs,
      deadlineMs,
      bytes: this.#formerBytes,
    });
  }

  /** This cannot wait, because the next lookup would load the key again. */
  removed(slotIndex: number, key: string): void {
    if (slotIndex >= this.recordedSlots) return;
    this.#keys.delete(keyPlace(slotIndex, key), key, this.#formerBytes);
  }

  /** Writes all changes. No collection may be open. Returns the bytes of their values. */
  write(): number {
    const changes = this.#changes;
    if (changes.length === 0) return 0;
    this.#changes = [];
    const before = this.logicalBytes;
    for (const change of changes) this.#write(change);
    return this.logicalBytes - before;
  }

  /** Writes the key at the table's cursor anew, unless it has changed and so is written soon. */
  rewrite(slotIndex: number, key: string, hash: number): void {
    if (this.#table.cursor.has(changedFlag)) return;
    this.willChange(slotIndex, key, hash);
    this.#write(this.#changes.pop() as Change);
  }

  #write({ slotIndex, key, hash, firstDeadlineMs, deadlineMs, bytes }: Change): void {
    const table = this.#table;
    // A key that was removed and added again is listed twice. The first change writes it.
    const isDue = table.seekInMemory(slotIndex, key, hash) && table.cursor.has(changedFlag);
    const record = isDue ? this.#writeAtCursor(slotIndex, key, bytes) : null;
    const newMs = record?.firstDeadlineMs ?? Infinity;
    const newDeadlineMs = record?.deadlineMs ?? Infinity;
    if (newMs === firstDeadlineMs && (newMs === newDeadlineMs) === (firstDeadlineMs === deadlineMs))
      return;
    if (firstDeadlineMs !== Infinity) this.#firstDeadlines.delete(key, firstDeadlineMs, deadlineMs);
    if (newMs !== Infinity) this.#firstDeadlines.put(key, newMs, newDeadlineMs);
  }

  #writeAtCursor(slotIndex: number, key: string, formerBytes: number): KeyRecord {
    const { cursor } = this.#table;
    cursor.setFlag(changedFlag, false);
    const heapValue = this.#heapValueInItsForm();
    const record = this.#recordAtCursor();
    const { large } = record;
    if (large !== null) this.#large.claimUnloaded(key, large);
    else if (heapValue !== null) {
      record.setLarge(
        record.deadlineMs,
        this.#large.claim(key, heapValue),
        this.#table.tracker.revision,
      );
      // Its leaves may have moved to the cache of leaves.
      if (typeof heapValue === 'object') this.#table.memory.willChange(heapValue);
    }
    record.write(this.#keys, slotIndex, key, formerBytes);
    this.logicalBytes += record.logicalBytes(key);
    return record;
  }

  #heapValueInItsForm(): HeapValue | null {
    const { cursor, memory, tracker } = this.#table;
    const { heapValue } = cursor;
    if (heapValue === null) return null;
    const form = this.#large.formOf(heapValue, this.#indexedBytesMin());
    if (typeof form === 'string' || form === heapValue) return form;
    memory.valueRemoved(heapValue);
    cursor.write(heapKind, referenceBytes, form);
    memory.valueAdded(form);
    form.trackBy(tracker);
    return form;
  }

  #recordAtCursor(): KeyRecord {
    const { kind, deadlineMs, bytes, view, valueStart, capacity } = this.#table.cursor;
    return this.#record.set(kind, deadlineMs, bytes, valueStart, valueStart + capacity, view);
  }
}
