// Reads for what a node derives from its data. They look at no clock and count as no access.
import type { Database } from './database.ts';
import { KeyRecord } from './disk/format/key-record.ts';
import { keyPlace, sectionsOf } from './disk/format/sections.ts';
import { storedOf } from './disk/stored-table.ts';
import type { StoredTable } from './disk/stored-table.ts';
import { changedFlag, readInline } from './entries/entry.ts';
import { keyHash } from './entries/key-hash.ts';
import type { HeldKey } from './held-keys.ts';
import { keySlot } from './key-slot.ts';
import { scanTable } from './table/key-order.ts';
import { typeWithTag } from './types/value-types.ts';
import { isIndexedCollection, typeOf } from './value.ts';
import type { ReadonlyValue, ValueType } from './value.ts';

export type HeldValue = Pick<HeldKey, 'value' | 'deadlineMs'>;

/** Works like `Database.scan`, but also lists the keys that are overdue or not shown. */
export function heldPage({ contents }: Database, cursor: number, count: number) {
  const keys: string[] = [];
  const next = scanTable(contents, cursor, count, null, ({ key }) => void keys.push(key));
  return { next, keys };
}

/**
 * The value of a key as the log has left it, or null if it has none of this type.
 *
 * @param isCached whether a value from disk stays in memory. Otherwise a walk over many keys leaves
 *   the cache as it is.
 * @param isBorrowed whether the value is needed only until the next look-up, which spares a copy
 */
export function heldValue(
  { contents: table }: Database,
  key: string,
  type: ValueType,
  isCached = false,
  isBorrowed = false,
): HeldValue | null {
  const slot = keySlot(key);
  const hash = keyHash(key, table.hashSeed);
  const stored = storedOf(table);
  const passes = stored !== null && !isCached;
  const wasInMemory = passes ? table.seekInMemory(slot, key, hash) : table.seek(slot, key, hash);
  if (!wasInMemory) {
    if (!passes || !stored.hasRecords(slot)) return null;
    const record = recordOf(stored, slot, key);
    if (record === null) return null;
    if (record.large === null) return ofType(smallValueOf(record), record.deadlineMs, type);
    if (typeWithTag(record.large.tag) !== type || !stored.load(slot, key, hash)) return null;
  }
  const unloaded = stored?.unloadedValue ?? null;
  if (unloaded !== null && typeWithTag(unloaded.tag) !== type) return null;
  const { deadlineMs } = table.cursor;
  const value = isBorrowed ? table.lent.lend(key) : table.valueOf(key);
  // An indexed collection needs its key in memory to read its elements.
  if (passes && unloaded !== null && !isIndexedCollection(value)) {
    const mayLeave = table.seekInMemory(slot, key, hash) && !table.cursor.has(changedFlag);
    if (mayLeave) stored.unload(slot, key);
  }
  return ofType(value, deadlineMs, type);
}

function ofType(value: ReadonlyValue, deadlineMs: number, type: ValueType): HeldValue | null {
  if (typeOf(value) !== type) return null;
  return { value, deadlineMs: deadlineMs === Infinity ? null : deadlineMs };
}

function recordOf({ disk, table }: StoredTable, slot: number, key: string): KeyRecord | null {
  const section = disk.records.section(sectionsOf(table.pages.id).keys);
  const found = section.get(keyPlace(slot, key), key);
  return found === null ? null : new KeyRecord().read(found);
}

/** A packed collection may refer to its bytes, and those of a record are used again. */
function smallValueOf({ kind, bytes, from, to }: KeyRecord): ReadonlyValue {
  const own = Buffer.from(bytes.subarray(from, to)) as typeof bytes;
  return readInline(kind, own, 0, own.length);
}
