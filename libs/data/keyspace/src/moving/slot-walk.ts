import { cursorEnd, partAtCursor, rangeEnd } from '@kiwi/datatypes';
import type { Latin1Buffer } from '../arena/bytes.ts';
import { KeyRecord } from '../disk/format/key-record.ts';
import { sectionsOf, slotPlace } from '../disk/format/sections.ts';
import { storedOf } from '../disk/stored-table.ts';
import type { StoredTable } from '../disk/stored-table.ts';
import type { SlotPart } from '../table/slot-part.ts';
import type { Table } from '../table/table.ts';

/** Receives the keys of a slot as they are held. It must not look up a key. */
export interface SlotVisitor {
  /** An entry of the table. */
  entry(bytes: Latin1Buffer, slab: number, at: number): void;
  record(key: string, record: KeyRecord): void;
}

/** A step on disk reads this many records, or fewer that have this many bytes. */
const stepKeys = 1024;
const stepBytes = 256 * 1024;

/**
 * Shows each key of a slot once, a few hundred in each step, and loads none. The slot must not
 * change between steps, but it may move to disk.
 */
export function* walkSlot(
  table: Table,
  slotIndex: number,
  visitor: SlotVisitor,
): Generator<void, void, undefined> {
  const { entries } = table;
  const visit = (slab: number, at: number) =>
    visitor.entry(entries.bytes[slab] as Latin1Buffer, slab, at);
  for (let place = 0; place < cursorEnd;) {
    if (table.stored?.hasRecords(slotIndex))
      return yield* walkRecords(table, slotIndex, place, visitor);
    const slot = table.slots[slotIndex];
    if (slot === undefined) return;
    const index = partAtCursor(place, slot.partCount);
    (slot.partAt(index) as SlotPart).forEachEntry(visit);
    place = rangeEnd(index, slot.partCount);
    yield;
  }
}

function* walkRecords(
  table: Table,
  slotIndex: number,
  from: number,
  visitor: SlotVisitor,
): Generator<void, void, undefined> {
  const { disk } = storedOf(table) as StoredTable;
  const record = new KeyRecord();
  const end = slotPlace(slotIndex + 1);
  let place = slotPlace(slotIndex) + from;
  let key = '';
  for (let hasMore = true; hasMore;) {
    disk.writeChanges();
    let keys = 0;
    let bytes = 0;
    hasMore = false;
    disk.records.section(sectionsOf(table.pages.id).keys).scan(place, key, (found) => {
      if (found.place >= end) return false;
      visitor.record(found.key, record.read(found));
      bytes += found.key.length + found.to - found.from;
      hasMore = ++keys === stepKeys || bytes >= stepBytes;
      if (hasMore) {
        place = found.place;
        key = `${found.key}\0`;
      }
      return !hasMore;
    });
    yield;
  }
}
