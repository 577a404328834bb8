import type { Database } from '../database.ts';
import { entryEnd, isOnHeap, kindAt, longKey } from '../entries/entry.ts';
import { slotCount } from '../key-slot.ts';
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

/** The figures of a slot. For one with very many keys, they are estimated from the first ones. */
export function slotFigures(table: Table, slot: number): SlotFigures {
  const { entries, counts } = table;
  if (counts.inSlot(slot) === 0) return nothing;
  let [keys, bytes, expiring] = [0, 0, 0];
  const count = (keyBytes: number, deadlineMs: number): void => {
    keys++;
    bytes += keyBytes;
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
  const scale = counts.inSlot(slot) / Math.max(1, keys);
  return { bytes: Math.round(bytes * scale), expiring: Math.round(expiring * scale) };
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
