import { sectionsOf, slotPlace } from '../disk/format/sections.ts';
import { allOf, prefetchScan } from '../disk/prefetch-scan.ts';
import type { Prefetch } from '../disk/prefetch-scan.ts';
import { storedOf } from '../disk/stored-table.ts';
import type { SlotRange } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import { slotFigures } from './slot-figures.ts';

export interface SlotsMeasure {
  readonly last: number;
  readonly keys: number;
  /** About the memory that the keys take when they are loaded. */
  readonly bytes: number;
}

/**
 * The neighbouring slots from `first` up to `last` that fit the limits, but at least one. The
 * bytes of a slot with very many keys are estimated from some of them.
 */
export function measureSlots(
  keyspace: Keyspace,
  first: number,
  last: number,
  { keysMax, bytesMax }: { readonly keysMax: number; readonly bytesMax: number },
): SlotsMeasure {
  const tables = keyspace.moving.movedDatabases
    .map(({ contents }) => contents)
    .filter(({ counts }) => counts.keys > 0);
  let keys = 0;
  let bytes = 0;
  for (let slot = first; slot <= last; slot++) {
    let slotKeys = 0;
    let slotBytes = 0;
    for (const { counts } of tables) slotKeys += counts.inSlot(slot);
    if (slot > first && keys + slotKeys > keysMax) return { last: slot - 1, keys, bytes };
    for (const table of tables) slotBytes += slotFigures(table, slot).bytes;
    if (slot > first && bytes + slotBytes > bytesMax) return { last: slot - 1, keys, bytes };
    keys += slotKeys;
    bytes += slotBytes;
  }
  return { last, keys, bytes };
}

/**
 * Reads the records of the keys in these slots, as far as the cache can keep them.
 * @param keysMax in each database, it ends with the slot that reaches this many keys
 */
export function prefetchSlots(
  keyspace: Keyspace,
  { first, last }: SlotRange,
  keysMax = Infinity,
): Prefetch {
  const reads: Promise<unknown>[] = [];
  for (const { contents } of keyspace.moving.movedDatabases) {
    const records = storedOf(contents)?.disk.records;
    if (records === undefined || contents.counts.nextFilledSlot(first) > last) continue;
    let next = first;
    for (let left = keysMax; next <= last && left > 0; next++) left -= contents.counts.inSlot(next);
    const end = slotPlace(next);
    const keys = records.section(sectionsOf(contents.pages.id).keys);
    const read = prefetchScan(records, keys, slotPlace(first), '', ({ place }) => place < end);
    if (read !== null) reads.push(read);
  }
  return allOf(reads);
}
