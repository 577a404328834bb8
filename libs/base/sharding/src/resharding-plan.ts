import { differenceOf, slotCountOf } from './slot-ranges.ts';
import type { SlotRanges } from './slot-ranges.ts';
import type { SlotTable } from './slot-table.ts';
import { allShards, slotCount } from './slots.ts';
import type { SlotRange } from './slots.ts';

/** Slots that one shard has to give to another. */
export interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly slots: SlotRanges;
}

/**
 * The transfers that give `count` shards even shares, and move as few slots as possible. After any
 * part of them, the result is the rest. So whoever knows the table can go on.
 *
 * @param heavy a shard that stays keeps these slots, and gives others instead
 */
export function plannedTransfers(
  table: SlotTable,
  count: number,
  heavy: SlotRanges = [],
): Transfer[] {
  const owned = allShards(Math.max(table.count, count)).map((shard) => table.slotsOf(shard));
  const sizes = owned.map(slotCountOf);
  const surpluses = surplusesOf(sizes, count);
  const transfers: Transfer[] = [];
  const lacks = surpluses.map((surplus) => Math.max(0, -surplus));
  for (const [from, slots] of owned.entries()) {
    const movable = from < count ? differenceOf(slots, heavy) : slots;
    const kept = slotCountOf(movable) - (surpluses[from] as number);
    let rest = differenceOf(movable, firstSlots(movable, kept));
    for (const [to, lack] of lacks.entries()) {
      const given = firstSlots(rest, lack);
      if (given.length === 0) continue;
      transfers.push({ from, to, slots: given });
      lacks[to] = lack - slotCountOf(given);
      rest = differenceOf(rest, given);
    }
  }
  return transfers;
}

/** The first of the transfers that can run together, because no two of them share a shard. */
export function parallelTransfers(transfers: readonly Transfer[]): Transfer[] {
  const busy = new Set<number>();
  return transfers.filter(
    ({ from, to }) => !busy.has(from) && !busy.has(to) && busy.add(from).add(to),
  );
}

/** How many slots each shard has beyond its share. The odd slots stay where they are. */
function surplusesOf(sizes: readonly number[], count: number): number[] {
  const share = Math.floor(slotCount / count);
  const hasMore = (shard: number) => Number((sizes[shard] as number) > share);
  const larger = allShards(count)
    .sort((a, b) => hasMore(b) - hasMore(a))
    .slice(0, slotCount % count);
  return sizes.map((size, shard) =>
    shard < count ? size - share - Number(larger.includes(shard)) : size,
  );
}

function firstSlots(ranges: SlotRanges, count: number): SlotRanges {
  const taken: SlotRange[] = [];
  let left = count;
  for (const { first, last } of ranges) {
    if (left <= 0) break;
    taken.push({ first, last: Math.min(last, first + left - 1) });
    left -= last - first + 1;
  }
  return taken;
}
