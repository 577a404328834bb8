import { cursorEnd } from '@kiwi/datatypes';
import type { Database } from './database.ts';
import { KeyRecord } from './disk/format/key-record.ts';
import { sectionsOf, slotPlace } from './disk/format/sections.ts';
import { storedOf } from './disk/stored-table.ts';
import type { StoredTable } from './disk/stored-table.ts';
import { readInline, storedKind, usedFlag } from './entries/entry.ts';
import { keyHash } from './entries/key-hash.ts';
import { slotCount } from './key-slot.ts';
import type { Keyspace } from './keyspace.ts';
import { keysByPlace } from './table/key-order.ts';
import type { ReadonlyValue, Value } from './value.ts';

/** A key as the log has left it, even if its deadline has passed. */
export interface HeldKey {
  readonly key: string;
  /** Its place in the order of hashes. Several keys may share one. */
  readonly place: number;
  readonly value: ReadonlyValue;
  readonly deadlineMs: number | null;
}

/** The first slot from `slot` on that has keys in any database, or 16384. */
export function nextFilledSlot({ allDatabases }: Keyspace, slot: number): number {
  let first = slotCount;
  for (const { contents, size } of allDatabases) {
    if (size > 0) first = Math.min(first, contents.counts.nextFilledSlot(slot));
  }
  return first;
}

/**
 * The keys of a slot from a place on, in an order that depends on their names alone. It reads one
 * part of the slot at a time, looks at no clock and counts as no access. The database must not
 * change meanwhile.
 */
export function* heldKeys(
  { contents }: Database,
  slotIndex: number,
  from: number,
): Generator<HeldKey, void, undefined> {
  const stored = storedOf(contents);
  if (stored?.hasRecords(slotIndex)) return yield* heldOnDisk(stored, slotIndex, from);
  for (const { key, place, deadlineMs } of keysByPlace(contents, slotIndex, from)) {
    // A key that is listed and cannot be found is a difference like any other missing key.
    if (!contents.seek(slotIndex, key, keyHash(key, contents.hashSeed))) continue;
    const value = contents.valueOf(key);
    yield { key, place, value, deadlineMs: deadlineMs === Infinity ? null : deadlineMs };
  }
}

/** Small values stay out of the table, and no key counts as a hit or a miss. */
function* heldOnDisk(
  stored: StoredTable,
  slotIndex: number,
  from: number,
): Generator<HeldKey, void, undefined> {
  const { table } = stored;
  for (const { key, place, deadlineMs, value: small } of recordedKeys(stored, slotIndex, from)) {
    const hash = keyHash(key, table.hashSeed);
    const isInMemory = table.seekInMemory(slotIndex, key, hash);
    let value: ReadonlyValue | null = isInMemory ? null : small;
    if (value === null) {
      if (!isInMemory && !loadUncounted(stored, slotIndex, key, hash)) continue;
      // A large value that is loaded already may be in the middle of its steps, so it must stay.
      if (small === null && table.cursor.kind !== storedKind) table.cursor.setFlag(usedFlag, true);
      value = table.valueOf(key);
    }
    yield { key, place, value, deadlineMs: deadlineMs === Infinity ? null : deadlineMs };
  }
}

function loadUncounted(stored: StoredTable, slotIndex: number, key: string, hash: number): boolean {
  const { statistics } = stored.disk;
  const { loadedKeys } = statistics;
  const exists = stored.load(slotIndex, key, hash);
  statistics.loadedKeys = loadedKeys;
  return exists;
}

/** One scan decodes this many records, or fewer that have this many bytes. */
const batchKeys = 32;
const batchBytes = 64 * 1024;

/** A key as its record has it. */
interface RecordedKey {
  readonly key: string;
  readonly place: number;
  readonly deadlineMs: number;
  /** Null if the value is large, so that it has records of its own. */
  readonly value: Value | null;
}

/** The keys of a slot from a place on, with their small values. It loads none into the table. */
function* recordedKeys(
  { disk, table }: StoredTable,
  slotIndex: number,
  from: number,
): Generator<RecordedKey, void, undefined> {
  disk.writeChanges();
  const section = disk.records.section(sectionsOf(table.pages.id).keys);
  const start = slotPlace(slotIndex);
  const record = new KeyRecord();
  let nextPlace = from;
  let nextKey = '';
  for (let hasMore = true; hasMore;) {
    const keys: RecordedKey[] = [];
    let size = 0;
    hasMore = false;
    section.scan(start + nextPlace, nextKey, (found) => {
      const place = found.place - start;
      if (place >= cursorEnd) return false;
      const { kind, bytes, from: at, to, deadlineMs, large } = record.read(found);
      // A packed collection may refer to its bytes, and those of a record are used again.
      const own = Buffer.from(bytes.subarray(at, to)) as typeof bytes;
      const value = large === null ? readInline(kind, own, 0, own.length) : null;
      keys.push({ key: found.key, place, deadlineMs, value });
      nextPlace = place;
      nextKey = `${found.key}\0`;
      size += own.length;
      hasMore = keys.length === batchKeys || size >= batchBytes;
      return !hasMore;
    });
    yield* keys;
  }
}
