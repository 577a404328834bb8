import { sumOf } from '@kiwi/kernel';
import type { Database } from '../database.ts';
import { storedOf } from '../disk/stored-table.ts';
import { entryEnd, isOnHeap, kindAt, longKey } from '../entries/entry.ts';
import { keyHash } from '../entries/key-hash.ts';
import { keySlot, slotCount } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import { bucketBytes, nominalValueBytes } from '../table/table-memory.ts';
import type { Table } from '../table/table.ts';
import type { Collection } from '../value.ts';
import { walkSlot } from './slot-walk.ts';

export interface SlotFigures {
  /** About the memory that its keys take when they are loaded. */
  readonly bytes: number;
  /** The keys that have a deadline. */
  readonly expiring: number;
}

const nothing: SlotFigures = { bytes: 0, expiring: 0 };

/** A walk through this many keys takes a few milliseconds. */
const walkedKeysMax = 16_384;
/** The work of {@link slotBytes} in keys in memory, and what a slot and a key on disk count for. */
const workMax = 65_536;
const workPerRead = 256;
const workPerRecord = 8;

/** The figures of a slot. For one with very many keys, they are estimated from the first ones. */
export function slotFigures(table: Table, slot: number): SlotFigures {
  const { entries, counts } = table;
  if (counts.inSlot(slot) === 0) return nothing;
  let keys = 0;
  let bytes = 0;
  let expiring = 0;
  let largest = 0;
  const count = (keyBytes: number, deadlineMs: number): void => {
    keys++;
    bytes += keyBytes;
    largest = Math.max(largest, keyBytes);
    if (deadlineMs !== Infinity) expiring++;
  };
  const walk = walkSlot(table, slot, {
    entry(slabBytes, slab, at) {
      let size = bucketBytes + entryEnd(slabBytes, at) - at;
      if (slabBytes[at + 1] === longKey) size += entries.keyAt(slab, at).length;
      if (isOnHeap(kindAt(slabBytes, at))) {
        size += nominalValueBytes(entries.valueAt(slab, at) as string | Collection);
      }
      count(size, entries.deadlineAt(slab, at));
    },
    record: (key, record) => count(record.logicalBytes(key), record.deadlineMs),
  });
  while (keys < walkedKeysMax && walk.next().done !== true);
  if (keys >= counts.inSlot(slot)) return { bytes, expiring };
  const scale = counts.inSlot(slot) / Math.max(1, keys);
  // One huge value must be neither missed nor multiplied.
  bytes = (bytes - largest) * scale + Math.max(largest, largeBytesOf(table).get(slot) ?? 0);
  return { bytes: Math.round(bytes), expiring: Math.round(expiring * scale) };
}

/**
 * About the memory of each of these slots in the databases that move. The work has a limit, so only
 * the slots that seem largest are walked through. In the others, all keys count with the average
 * size, except for known large values.
 */
export function slotBytes({ moving }: Keyspace, slots: readonly number[]): number[] {
  const tables = moving.movedDatabases
    .map(({ contents }) => contents)
    .filter(({ counts }) => counts.keys > 0);
  const estimators = tables.map(estimatorOf);
  const rows = slots.map((slot) => ({
    slot,
    bytes: Math.round(sumOf(estimators, (of) => of(slot))),
  }));
  let work = 0;
  for (const row of rows.toSorted((a, b) => b.bytes - a.bytes)) {
    if (work >= workMax) break;
    row.bytes = sumOf(tables, (table) => slotFigures(table, row.slot).bytes);
    work += sumOf(tables, (table) => workOf(table, row.slot));
  }
  return rows.map(({ bytes }) => bytes);
}

function workOf({ counts, stored }: Table, slot: number): number {
  const keys = Math.min(counts.inSlot(slot), walkedKeysMax);
  return keys > 0 && stored !== null ? workPerRead + keys * workPerRecord : keys;
}

function estimatorOf(table: Table): (slot: number) => number {
  const large = largeBytesOf(table);
  let rest = storedOf(table)?.contentBytes ?? table.memory.contentBytes;
  for (const bytes of large.values()) rest -= bytes;
  const average = Math.max(0, rest) / table.counts.keys;
  return (slot) => table.counts.inSlot(slot) * average + (large.get(slot) ?? 0);
}

/** The memory of the large values that are known without a walk, by slot. */
function largeBytesOf(table: Table): Map<number, number> {
  const large = new Map<number, number>();
  const stored = storedOf(table);
  stored?.large.huge.forEach((key, bytes) =>
    large.set(keySlot(key), bytes + (large.get(keySlot(key)) ?? 0)),
  );
  if (stored !== null) return large;
  for (const [slot, known] of table.largest.bySlot) {
    const exists = table.seekInMemory(slot, known.key, keyHash(known.key, table.hashSeed));
    const value = exists ? table.cursor.heapValue : null;
    if (value === null) table.largest.bySlot.delete(slot);
    else large.set(slot, (known.bytes = nominalValueBytes(value)));
  }
  return large;
}

/** Works like `Database.expiring`, for the slots that are shown. Few others have keys. */
export function shownExpiring({ contents, expiring, shownSlots, shownSize }: Database): number {
  if (shownSlots === null || expiring === 0) return expiring;
  const isHidden = (slot: number) => !shownSlots(slot);
  let shown = expiring;
  for (let slot = contents.counts.nextShownSlot(0, isHidden); slot < slotCount;) {
    shown -= slotFigures(contents, slot).expiring;
    slot = contents.counts.nextShownSlot(slot + 1, isHidden);
  }
  return Math.max(0, Math.min(shown, shownSize));
}
