import type { Database } from '../database.ts';
import { slotCount } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import { keysByPlace } from '../order/key-order.ts';
import { keyHash } from '../slot/key-hash.ts';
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
  for (const { contents, size } of databases) {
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
  for (const { key, place, deadlineMs } of keysByPlace(contents, slotIndex, from)) {
    // A key that is listed and cannot be found is a difference like any other missing key.
    if (!contents.seek(slotIndex, key, keyHash(key, contents.hashSeed))) continue;
    const value = contents.valueOf(key);
    yield { key, place, value, deadlineMs: deadlineMs === Infinity ? null : deadlineMs };
  }
}
