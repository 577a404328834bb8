import { objectBytes, stringBytes } from '@kiwi/datatypes';
import { inlineKeyMax, inlineTextMax } from '../slot/entry.ts';
import { notOnHeap } from '../slot/slot-part.ts';
import type { PreviousValue } from '../slot/slot-part.ts';
import type { Collection, ReadonlyValue, Value } from '../value.ts';

/** A slot with its first part, the record of its pages, and unused room in the arena. */
const slotBytes = objectBytes(9) + objectBytes(20) + 64;
/** The position in `HeapValues`. */
const heapPlaceBytes = 8;
/**
 * Number of changed collections that triggers a recount. A command rarely changes more than two.
 */
const changedMax = 64;

/** Estimated heap memory of a value in bytes; 0 if it is stored in the arena. */
export function heapValueBytes(value: ReadonlyValue): number {
  if (typeof value === 'object') return value.memoryBytes + heapPlaceBytes;
  return typeof value === 'string' ? heapStringBytes(value, inlineTextMax) : 0;
}

/** Estimated heap memory of a key with its value. */
export function heapBytes(key: string, value: ReadonlyValue): number {
  return heapKeyBytes(key) + heapValueBytes(value);
}

function heapKeyBytes(key: string): number {
  return heapStringBytes(key, inlineKeyMax);
}

/** Heap memory of a string that is longer than an entry may hold. */
function heapStringBytes({ length }: string, inlineMax: number): number {
  return length > inlineMax ? stringBytes(length) + heapPlaceBytes : 0;
}

/**
 * Estimated heap memory of a table, updated as keys and values come and go. A collection knows its
 * own size, and `countedBytes` is the share that is already in the sum. Changed collections are
 * added up when the total is read.
 */
export class TableMemory {
  private bytes = 0;
  private slots = 0;
  private readonly changed: Collection[] = [];

  /** The estimated memory in bytes. */
  get total(): number {
    this.settle();
    return this.bytes;
  }

  /** The share of slots without their keys. */
  get slotBytes(): number {
    return this.slots * slotBytes;
  }

  slotAdded(): void {
    this.slots++;
    this.bytes += slotBytes;
  }

  keyAdded(key: string, value: Value): void {
    this.bytes += heapKeyBytes(key) + this.count(value);
  }

  valueReplaced(former: PreviousValue, value: Value): void {
    this.forget(former);
    this.bytes += this.count(value);
  }

  keyRemoved(key: string, former: PreviousValue): void {
    this.bytes -= heapKeyBytes(key);
    this.forget(former);
  }

  /** Must be called before a counted collection changes in place. */
  willChange(collection: Collection): void {
    const { changed } = this;
    if (changed.length > 0 && changed[changed.length - 1] === collection) return;
    if (changed.length >= changedMax) this.settle();
    changed.push(collection);
  }

  private count(value: Value): number {
    const bytes = heapValueBytes(value);
    if (typeof value === 'object') value.countedBytes = bytes;
    return bytes;
  }

  private forget(former: PreviousValue): void {
    if (former === notOnHeap || former === undefined) return;
    if (typeof former === 'string') {
      this.bytes -= heapValueBytes(former);
      return;
    }
    this.bytes -= former.countedBytes;
    const { changed } = this;
    for (let at = changed.lastIndexOf(former); at >= 0; at = changed.lastIndexOf(former)) {
      changed.splice(at, 1);
    }
  }

  private settle(): void {
    if (this.changed.length === 0) return;
    for (const collection of this.changed) {
      const bytes = heapValueBytes(collection);
      this.bytes += bytes - collection.countedBytes;
      collection.countedBytes = bytes;
    }
    this.changed.length = 0;
  }
}
