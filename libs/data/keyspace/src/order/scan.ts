import { cursorEnd } from '@kiwi/datatypes';
import { slotCount } from '../key-slot.ts';
import type { Table } from '../table.ts';
import { keysByPlace, keysOfSlot } from './key-order.ts';
import type { ListedKey } from './key-order.ts';

/** A page ends within a slot only after this many keys, because each page sorts a whole part. */
const slotPageKeysMin = 512;

/** A cursor is a slot, plus the number of slots times a place in that slot. */
const scanCursorEnd = slotCount * cursorEnd;

/** The slot in which a scan goes on; null if the cursor is behind all keys. */
export function slotOfScanCursor(cursor: number): number | null {
  return cursor < scanCursorEnd ? cursor % slotCount : null;
}

/**
 * Lists whole slots from a cursor on, until they hold at least `count` keys. From the third
 * revision on, it divides large slots. Returns the next cursor; 0 at the end.
 */
export function scanTable(
  table: Table,
  cursor: number,
  count: number,
  visit: (listed: ListedKey) => void,
): number {
  const { counts } = table;
  const { isCompact } = table.tracker;
  const first = (isCompact ? slotOfScanCursor(cursor) : cursor) ?? slotCount;
  const limit = isCompact ? Math.max(count, slotPageKeysMin) : Infinity;
  let seen = 0;
  let slot = counts.nextFilledSlot(first);
  for (; slot < slotCount && seen < count; slot = counts.nextFilledSlot(slot + 1)) {
    const from = slot === first ? Math.floor(cursor / slotCount) : 0;
    let place = -1;
    for (const listed of from > 0 ? keysByPlace(table, slot, from) : keysOfSlot(table, slot)) {
      if (seen >= limit && listed.place !== place) return slot + slotCount * listed.place;
      ({ place } = listed);
      seen++;
      visit(listed);
    }
  }
  return slot < slotCount ? slot : 0;
}
