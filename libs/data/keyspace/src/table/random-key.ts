import { cursorEnd } from '@kiwi/datatypes';
import { slotCount } from '../key-slot.ts';
import type { SlotFilter } from '../key-slot.ts';
import { keysByPlace, keysByRank, keysOfSlot } from './key-order.ts';
import type { ListedKey } from './key-order.ts';
import type { SlotPart } from './slot-part.ts';
import type { Table } from './table.ts';

/** A slot with more keys is not counted through. */
const countedKeysMax = 1024;
/**
 * In such a slot, one of this many keys behind a random place is taken. The first one alone would
 * favour keys behind wide gaps.
 */
const neighbours = 64;
/** Draws for each wanted key with a deadline. A first deadline may belong to a field instead. */
const expiringDraws = 32;

/**
 * A key of a table that shows some. All members draw the same one from the same numbers.
 *
 * @param random uniform in [0, 1)
 */
export function drawKey(
  table: Table,
  random: () => number,
  isShown: SlotFilter | null,
): ListedKey | undefined {
  const { counts } = table;
  const { slot, number } = counts.locate(Math.floor(random() * counts.shownKeys(isShown)), isShown);
  if (!table.tracker.isCompact) return rankedKey(table, slot, number);
  if (counts.inSlot(slot) <= countedKeysMax) return keyBehind(table, slot, 0, number);
  return keyBehind(table, slot, Math.floor(random() * cursorEnd), number % neighbours);
}

/** The first key in the order of a scan whose deadline is wanted. */
export function firstKey(
  table: Table,
  isShown: SlotFilter | null,
  isWanted: (deadlineMs: number) => boolean,
): ListedKey | undefined {
  const { counts, entries, slots, stored } = table;
  // Deadlines alone are read far faster than keys are listed and sorted.
  const hasWanted = (part: SlotPart) => {
    let isFound = false;
    part.forEachEntry((slab, at) => (isFound ||= isWanted(entries.deadlineAt(slab, at))));
    return isFound;
  };
  let slot = counts.nextShownSlot(0, isShown);
  for (; slot < slotCount; slot = counts.nextShownSlot(slot + 1, isShown)) {
    if (stored?.hasRecords(slot) !== true && slots[slot]?.parts().some(hasWanted) !== true)
      continue;
    for (const listed of keysOfSlot(table, slot)) if (isWanted(listed.deadlineMs)) return listed;
  }
  return undefined;
}

/** The key after `skipped` others from a place on. The slot's first key follows its last. */
function keyBehind(table: Table, slot: number, place: number, skipped: number) {
  let rest = skipped;
  for (const from of [place, 0]) {
    for (const listed of keysByPlace(table, slot, from)) if (rest-- === 0) return listed;
  }
  return undefined;
}

function rankedKey(table: Table, slot: number, number: number): ListedKey | undefined {
  let rest = number;
  for (const part of table.slots[slot]?.parts() ?? []) {
    if (rest < part.size) return keysByRank(part)[rest];
    rest -= part.size;
  }
  return undefined;
}

/** Adds up to `count` keys from a random position on. Members need not agree on them. */
export function sampleKeys(
  table: Table,
  count: number,
  random: () => number,
  found: string[],
): void {
  const { counts } = table;
  if (table.stored !== null) return sampleStored(table, count, random, () => true, found);
  const end = found.length + Math.min(count, counts.keys);
  let { slot, number } = counts.locate(Math.floor(random() * counts.keys));
  while (found.length < end) {
    for (const part of table.slots[slot]?.parts() ?? []) {
      if (number < part.size) part.sample(number, end - found.length, found);
      number = Math.max(0, number - part.size);
    }
    slot = counts.nextFilledSlot(slot + 1);
    if (slot === slotCount) slot = counts.nextFilledSlot(0);
  }
}

/** Works like {@link sampleKeys}, for keys with a deadline. Each is drawn independently. */
export function sampleExpiringKeys(
  table: Table,
  count: number,
  random: () => number,
  found: string[],
): void {
  const { counts, entries, stored } = table;
  const { expiries } = entries;
  if (counts.expiring === 0) return;
  const end = found.length + count;
  if (stored !== null) {
    sampleStored(table, count, random, ({ deadlineMs }) => deadlineMs !== Infinity, found);
    if (found.length < end) stored.firstDeadlines.sample(end - found.length, found);
  }
  const drawsMax = expiries.size === 0 ? 0 : count * expiringDraws;
  for (let draws = 0; found.length < end && draws < drawsMax; draws++) {
    const position = Math.floor(random() * expiries.size);
    if (expiries.deadlineAt(position) !== Infinity) found.push(expiries.keyAt(position));
  }
}

/** Takes wanted keys from the neighbours of a random place, which are mostly in one block. */
function sampleStored(
  table: Table,
  count: number,
  random: () => number,
  isWanted: (listed: ListedKey) => boolean,
  found: string[],
): void {
  const { counts } = table;
  if (counts.keys === 0) return;
  const { slot } = counts.locate(Math.floor(random() * counts.keys));
  const from = counts.inSlot(slot) > count ? Math.floor(random() * cursorEnd) : 0;
  const end = found.length + count;
  let seen = 0;
  for (const listed of keysByPlace(table, slot, from)) {
    if (isWanted(listed)) found.push(listed.key);
    if (found.length === end || ++seen === neighbours) return;
  }
}
