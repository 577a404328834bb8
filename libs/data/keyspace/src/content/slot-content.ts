import { cursorEnd, cursorOf, partAtCursor, rangeEnd } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { slotCount } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import type { ReadonlyValue } from '../value.ts';

/** A key as the log has left it, even if its deadline has passed. */
export interface HeldKey {
  readonly key: string;
  /** Its place in the order of hashes. Several keys may share one. */
  readonly place: number;
  readonly value: ReadonlyValue;
  readonly deadlineMs: number | null;
}

/** The first slot from `slot` on that has keys in any database, or 16384. */
export function nextFilledSlot({ databases }: Keyspace, slot: number): number {
  let first = slotCount;
  for (const { contents } of databases) {
    if (contents.keyCount > 0) first = Math.min(first, contents.nextFilledSlot(slot));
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
  const slot = contents.slots[slotIndex];
  if (slot === undefined) return;
  const parts = slot.parts();
  for (let start = from; start < cursorEnd;) {
    const index = partAtCursor(start, parts.length);
    const keys = (parts[index]?.keys() ?? [])
      .map((key) => ({ key, place: cursorOf(key) }))
      .filter(({ place }) => place >= from)
      .sort((a, b) => a.place - b.place || (a.key < b.key ? -1 : 1));
    for (const { key, place } of keys) {
      const value = slot.get(key);
      // A key that is listed and cannot be found is a difference like any other missing key.
      if (value === undefined) continue;
      const id = slot.deadlineId(key);
      yield { key, place, value, deadlineMs: id < 0 ? null : contents.expiries.deadline(id) };
    }
    start = rangeEnd(index, parts.length);
  }
}
