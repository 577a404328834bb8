import { cursorEnd, partAtCursor, rangeEnd } from '@kiwi/datatypes';
import { slotCount } from '../key-slot.ts';
import type { SlotFilter } from '../key-slot.ts';
import { keysOfPart } from './arena-keys.ts';
import type { SlotPart } from './slot-part.ts';
import type { Table } from './table.ts';

/** A key as a listing finds it, even if its deadline has passed. */
export interface ListedKey {
  readonly key: string;
  /** Its position in the order of hashes, below 2^32. Several keys may share one. */
  readonly place: number;
  /** Infinity if it has none. */
  readonly deadlineMs: number;
}

/**
 * The keys of a slot from a place on, in an order that depends on their names alone: by place, then
 * by name. It reads a few hundred keys at a time. The table must not change meanwhile.
 */
export function* keysByPlace(
  table: Table,
  slotIndex: number,
  from: number,
): Generator<ListedKey, void, undefined> {
  if (table.counts.inSlot(slotIndex) === 0) return;
  if (table.stored?.hasRecords(slotIndex)) return yield* table.stored.keysByPlace(slotIndex, from);
  const slot = table.slots[slotIndex];
  if (slot === undefined) return;
  for (let start = from; start < cursorEnd;) {
    const index = partAtCursor(start, slot.partCount);
    yield* keysOfPart(table.entries, slot.partAt(index) as SlotPart, '')
      .filter(({ place }) => place >= from)
      .map(({ key, place, deadlineMs }) => ({ key, place, deadlineMs }));
    start = rangeEnd(index, slot.partCount);
  }
}

/**
 * The keys of a slot in the order that commands show. Before the third revision, it follows the
 * history of writes: part by part, and by rank within each.
 */
export function* keysOfSlot(
  table: Table,
  slotIndex: number,
): Generator<ListedKey, void, undefined> {
  if (table.tracker.isCompact) yield* keysByPlace(table, slotIndex, 0);
  else for (const part of table.slots[slotIndex]?.parts() ?? []) yield* keysByRank(part);
}

/** The keys of a part in the order of the first revisions. Their places are 0. */
export function keysByRank(part: SlotPart): ListedKey[] {
  const keys: ListedKey[] = [];
  part.forEachRanked((entries, slab, at) => {
    keys.push({ key: entries.keyAt(slab, at), place: 0, deadlineMs: entries.deadlineAt(slab, at) });
  });
  return keys;
}

/** A page ends within a slot only after this many keys, because each page sorts a whole part. */
const slotPageKeysMin = 512;

/** A cursor is a slot, plus the number of slots times a place in that slot. */
const scanCursorEnd = slotCount * cursorEnd;

/** The slot in which a scan goes on; null if the cursor is behind all keys. */
export function slotOfScanCursor(cursor: number): number | null {
  return cursor < scanCursorEnd ? cursor % slotCount : null;
}

/** The width of the ranges of places that hold 64 to 128 of a slot's keys on average. */
function coarseStep(keyCount: number): number {
  return cursorEnd / 2 ** (31 - Math.clz32((keyCount >>> 6) | 1));
}

/**
 * Lists whole slots from a cursor on, until they hold at least `count` keys. From the third
 * revision on, it divides large slots. Returns the next cursor; 0 at the end.
 *
 * @param prefix the keys without it count, but are not visited
 * @param isCoarse whether pages begin and end only between wide ranges of places. A place is a hash
 *   of a name, so an exact one would let a caller test guesses of names that it may not see.
 */
export function scanTable(
  table: Table,
  cursor: number,
  count: number,
  isShown: SlotFilter | null,
  visit: (listed: ListedKey) => void,
  prefix = '',
  isCoarse = false,
): number {
  const { counts } = table;
  const { isCompact } = table.tracker;
  const first = (isCompact ? slotOfScanCursor(cursor) : cursor) ?? slotCount;
  const limit = isCompact ? Math.max(count, slotPageKeysMin) : Infinity;
  let seen = 0;
  let slot = counts.nextShownSlot(first, isShown);
  for (; slot < slotCount && seen < count; slot = counts.nextShownSlot(slot + 1, isShown)) {
    const step = isCoarse ? coarseStep(counts.inSlot(slot)) : 1;
    const from = slot === first ? Math.floor(cursor / slotCount / step) * step : 0;
    const part = isCompact && from === 0 ? onlyPartOf(table, slot) : undefined;
    if (part !== undefined && seen + part.size <= limit) {
      seen += part.size;
      for (const listed of keysOfPart(table.entries, part, prefix)) visit(listed);
      continue;
    }
    let place = -1;
    for (const listed of from > 0 ? keysByPlace(table, slot, from) : keysOfSlot(table, slot)) {
      const start = Math.floor(listed.place / step) * step;
      if (seen >= limit && start !== place) return slot + slotCount * start;
      place = start;
      seen++;
      if (listed.key.startsWith(prefix)) visit(listed);
    }
  }
  return slot < slotCount ? slot : 0;
}

/** The part that holds all keys of a slot, if any. A cache has none, as reads change it. */
function onlyPartOf({ slots, stored }: Table, slotIndex: number): SlotPart | undefined {
  const slot = slots[slotIndex];
  return slot?.partCount === 1 && stored === null ? slot.partAt(0) : undefined;
}
