import { packedLengthOf } from '@kiwi/datatypes';
import type { Latin1Buffer } from '../arena/bytes.ts';
import {
  heapKind,
  inlineTextMax,
  kindAt,
  openKind,
  packedKind,
  referenceBytes,
} from '../entries/entry.ts';
import { keyHash } from '../entries/key-hash.ts';
import { slotCount } from '../key-slot.ts';
import type { Collection } from '../value.ts';
import type { Table } from './table.ts';

/** One step of packing looks at about this many keys. */
const keysPerStep = 1024;

/**
 * Packs the small collections of a table that are objects: new ones, JSON documents and those that
 * have shrunk. Commands may hold them until the keyspace settles, so each is packed once per entry.
 */
export class OpenValues {
  private readonly table: Table;
  private readonly keys: string[] = [];
  /** The slot and the hash of each key. */
  private readonly numbers: number[] = [];
  private count = 0;
  /** Parts from this one on may hold values that the first revisions have left on the heap. */
  private looseSlot = slotCount;
  private loosePart = 0;

  constructor(table: Table) {
    this.table = table;
  }

  /** Records that the entry of a key has become open. */
  add(slotIndex: number, key: string, hash: number): void {
    const i = this.count++;
    this.keys[i] = key;
    this.numbers[2 * i] = slotIndex;
    this.numbers[2 * i + 1] = hash;
  }

  /** Packs each open collection, or leaves it on the heap if it is large. */
  close(): void {
    const { table, keys, numbers, count } = this;
    table.lent.close();
    if (count === 0) return;
    table.memory.recount();
    for (let i = 0; i < count; i++) {
      const slotIndex = numbers[2 * i] as number;
      const isThere = table.seekInMemory(
        slotIndex,
        keys[i] as string,
        numbers[2 * i + 1] as number,
      );
      if (isThere && table.cursor.kind === openKind)
        this.closeAtCursor(slotIndex, keys[i] as string);
      keys[i] = '';
    }
    this.count = 0;
    if (count > keysPerStep) keys.length = numbers.length = 0;
  }

  /** Records that a value stays on the heap because of the revision. */
  leftOnHeap(): void {
    this.looseSlot = this.loosePart = 0;
  }

  /** Moves these values of a slot into the arena, if they are among them. */
  packKeys(slotIndex: number, keys: readonly string[]): void {
    if (slotIndex < this.looseSlot) return;
    for (const key of keys) this.pack(slotIndex, key);
    this.close();
    this.looseSlot = this.table.counts.nextFilledSlot(slotIndex + 1);
    this.loosePart = 0;
  }

  /** Moves a few of these values into the arena. Returns whether more may be left. */
  packLoose(): boolean {
    const { table } = this;
    for (let seen = 0; seen < keysPerStep && this.looseSlot < slotCount; seen++) {
      const part = table.slots[this.looseSlot]?.partAt(this.loosePart++);
      if (part === undefined) {
        this.looseSlot = table.counts.nextFilledSlot(this.looseSlot + 1);
        this.loosePart = 0;
        continue;
      }
      const keys: string[] = [];
      part.forEachEntry((slab, at) => {
        const isLoose = kindAt(table.entries.bytes[slab] as Latin1Buffer, at) === heapKind;
        if (isLoose) keys.push(table.entries.keyAt(slab, at));
      });
      for (const key of keys) this.pack(this.looseSlot, key);
      seen += part.size;
    }
    this.close();
    return this.looseSlot < slotCount;
  }

  private pack(slotIndex: number, key: string): void {
    const { table } = this;
    const hash = keyHash(key, table.hashSeed);
    table.seekInMemory(slotIndex, key, hash);
    if (table.cursor.kind !== heapKind) return;
    const value = table.valueOf(key);
    if (typeof value === 'object') {
      if (packedLengthOf(value) >= 0) table.openValue(slotIndex, key, hash, value);
    } else if (String(value).length <= inlineTextMax) {
      table.replace(slotIndex, key, hash, value, table.cursor.deadlineMs);
    }
  }

  private closeAtCursor(slotIndex: number, key: string): void {
    const { cursor, memory, largest } = this.table;
    const collection = cursor.heapValue as Collection;
    const length = packedLengthOf(collection);
    if (length >= 0) {
      memory.valueRemoved(collection);
      return cursor.write(packedKind, length, collection);
    }
    this.table.slotForWrite(slotIndex).partOf(key).mayUseHeap = true;
    largest.note(slotIndex, key, collection.countedBytes);
    if (cursor.capacity === referenceBytes) cursor.setKind(heapKind);
    else cursor.write(heapKind, referenceBytes, collection);
  }
}
