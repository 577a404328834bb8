import { cursorEnd } from '@kiwi/datatypes';
import { slotCount } from '../key-slot.ts';
import type { Table } from '../table.ts';
import { keysByPlace, keysByRank } from './key-order.ts';
import type { ListedKey } from './key-order.ts';

/** A slot with more keys is not counted through. */
const countedKeysMax = 1024;
/**
 * In such a slot, one of this many keys behind a random place is taken. The first one alone would
 * favour keys behind wide gaps.
 */
const neighbours = 64;
/** Draws for each wanted key with a deadline. An alarm may belong to a field instead. */
const expiringDraws = 32;

/**
 * A key of a table that has some. All members draw the same one from the same numbers.
 *
 * @param random uniform in [0, 1)
 */
export function drawKey(table: Table, random: () => number): ListedKey | undefined {
  const { counts } = table;
  const { slot, number } = counts.locate(Math.floor(random() * counts.keys));
  if (!table.tracker.isCompact) return rankedKey(table, slot, number);
  if (counts.inSlot(slot) <= countedKeysMax) return keyBehind(table, slot, 0, number);
  return keyBehind(table, slot, Math.floor(random() * cursorEnd), number % neighbours);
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
  { counts, entries: { expiries } }: Table,
  count: number,
  random: () => number,
  found: string[],
): void {
  const end = found.length + (counts.expiring === 0 ? 0 : count);
  for (let draws = 0; found.length < end && draws < count * expiringDraws; draws++) {
    const position = Math.floor(random() * expiries.size);
    if (expiries.deadlineAt(position) !== Infinity) found.push(expiries.keyAt(position));
  }
}
