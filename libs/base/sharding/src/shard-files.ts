import { foundingOwnership } from './ownership.ts';
import { parsePinned } from './pinned-databases.ts';
import type { PinnedList } from './pinned-databases.ts';
import { parseSlots, slotCountOf, unionOf } from './slot-ranges.ts';
import { slotCount } from './slots.ts';

/** The field of an RDB file with the slots of its shard. It is missing while they are the first. */
export const slotsAux = 'kiwi-slots';
/** The field with the pinned databases. It is missing without any, and in earlier releases. */
export const pinnedAux = 'kiwi-pinned';

/**
 * Checks that the RDB files of all shards, each of its own moment, have every key exactly once.
 *
 * @param files the fields of each file, by shard
 * @returns the pinned databases, or null if no shard has changed since the founding
 * @throws Error when a key may have changed its shard between those moments
 */
export function checkShardFiles(
  files: readonly ReadonlyMap<string, string>[],
  foundingCount: number,
): PinnedList | null {
  const owned = files.map((fields, index) => {
    const text = fields.get(slotsAux);
    if (text !== undefined) return parseSlots(text) ?? [];
    return foundingOwnership({ index, count: foundingCount }, []).slots;
  });
  const counts = [slotCountOf(owned.flat()), slotCountOf(unionOf(...owned))];
  if (counts.some((count) => count !== slotCount)) {
    throw new Error('slots have moved between shards meanwhile; try again');
  }
  if (!files.some((fields) => fields.has(slotsAux))) return null;
  const [list = '', ...others] = new Set(files.map((fields) => fields.get(pinnedAux) ?? ''));
  const pinned = parsePinned(list === '' ? [] : list.split(','));
  if (pinned !== null && others.length === 0) return pinned;
  throw new Error('the pinned databases have changed meanwhile; try again');
}
