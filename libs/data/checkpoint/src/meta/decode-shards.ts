// The replicated state of sharding: slots, groups, pinned databases and resharding.
import { databaseCount } from '@kiwi/keyspace';
import { areSlotRanges } from '@kiwi/sharding';
import { areStoredGroups, isStoredResharding } from '@kiwi/state-machine';
import type { StoredResharding, StoredSlots, StoredState } from '@kiwi/state-machine';
import { corrupt, isIndex, isObject } from './json-checks.ts';

export function decodePinned(value: unknown = []): readonly number[] {
  const isDatabase = (one: unknown): one is number => isIndex(one) && one < databaseCount;
  if (Array.isArray(value) && value.every(isDatabase)) return value;
  throw corrupt('has no valid pinned databases');
}

export function decodeSlots(value: unknown): StoredSlots | null {
  if (value === undefined) return null;
  const { epoch, slots, count, floor, heldUntilMs, outgoing, incoming, ...lists } = isObject(value)
    ? value
    : {};
  const isValid =
    [epoch, count, floor].every(isIndex) &&
    typeof heldUntilMs === 'number' &&
    Array.isArray(lists['holds'] ?? []) &&
    areSlotRanges(slots) &&
    [outgoing, incoming].every((move) => move === null || areSlotRanges([move])) &&
    ['changes', 'follows', 'strays', 'returned'].every((name) => Array.isArray(lists[name]));
  if (isValid) return value as StoredSlots;
  throw corrupt('does not say which slots the shard owns');
}

export function decodePinChange(value: unknown): StoredState['pinChange'] {
  if (value === undefined) return null;
  const { serial, wanted = null } = isObject(value) ? value : {};
  if (!isIndex(serial)) throw corrupt('has no valid change of the pinned databases');
  return { serial, wanted: wanted === null ? null : decodePinned(wanted) };
}

export function decodeGroups(value: unknown): StoredState['groups'] {
  if (value === undefined) return null;
  if (areStoredGroups(value)) return value;
  throw corrupt('has no valid groups');
}

export function decodeResharding(value: unknown): StoredResharding | null {
  if (value === undefined) return null;
  if (isStoredResharding(value)) return value;
  throw corrupt('has no valid resharding');
}
