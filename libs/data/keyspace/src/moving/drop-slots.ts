import { keyHash } from '../entries/key-hash.ts';
import type { SlotRange } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import { keysByPlace } from '../table/key-order.ts';
import type { Table } from '../table/table.ts';

/** This takes about a millisecond in memory, and ten on disk. */
export const droppedKeysMax = 2048;

/**
 * Deletes a bounded number of keys in these slots, the same ones on every member. Only `keyMoved`
 * tells of it. Returns true if none is left.
 */
export function dropSlots(keyspace: Keyspace, { first, last }: SlotRange): boolean {
  let left = droppedKeysMax;
  for (const database of keyspace.moving.movedDatabases) {
    const table = database.contents;
    const { counts } = table;
    for (
      let slot = counts.nextFilledSlot(first);
      slot <= last;
      slot = counts.nextFilledSlot(slot)
    ) {
      if (left === 0) return false;
      const keys = firstKeys(table, slot, left);
      for (const key of keys) {
        database.moving(key);
        const hash = keyHash(key, table.hashSeed);
        if (!table.seek(slot, key, hash)) throw missing(slot);
        table.remove(slot, key, hash);
      }
      if (keys.length === 0) throw missing(slot);
      left -= keys.length;
      database.recountChanges(database.changes, keys.length);
      keyspace.makeRoom();
    }
  }
  return true;
}

/** Only a part of a slot needs the order that all members share. */
function firstKeys(table: Table, slot: number, count: number): string[] {
  const keys: string[] = [];
  if (table.counts.inSlot(slot) <= count && !table.stored?.hasRecords(slot)) {
    for (const part of table.slots[slot]?.parts() ?? []) part.sample(0, part.size, keys);
  } else for (const { key } of keysByPlace(table, slot, 0)) if (keys.push(key) === count) break;
  return keys;
}

function missing(slot: number): Error {
  return new Error(`Slot ${slot} counts a key that it does not have.`);
}
