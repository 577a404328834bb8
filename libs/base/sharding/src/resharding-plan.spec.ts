import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { parallelTransfers, plannedTransfers } from './resharding-plan.ts';
import type { Transfer } from './resharding-plan.ts';
import { differenceOf, intersectionOf, slotCountOf, slotsText, unionOf } from './slot-ranges.ts';
import type { SlotRanges } from './slot-ranges.ts';
import { SlotTable } from './slot-table.ts';
import { allShards, slotCount } from './slots.ts';

const upTo = (max: number, min = 1) => fc.integer({ min, max });
const options = { seed: 1, numRuns: 25 };

function after(table: SlotTable, { from, to, slots }: Transfer): SlotTable {
  expect(differenceOf(slots, table.slotsOf(from))).toEqual([]);
  const base = { frozen: [], pinned: [], count: Math.max(table.count, to + 1) };
  const epoch = table.highestEpoch + 1;
  const owned = (shard: number) => table.slotsOf(shard);
  return table
    .with(0, { ...base, epoch, slots: owned(0) })
    .with(from, { ...base, epoch: epoch + 1, slots: differenceOf(owned(from), slots) })
    .with(to, { ...base, epoch: epoch + 2, slots: unionOf(owned(to), slots) });
}

const resharded = (table: SlotTable, count: number, heavy: SlotRanges = []) =>
  plannedTransfers(table, count, heavy).reduce(after, table);
const sizesOf = (table: SlotTable, count: number) =>
  allShards(count).map((shard) => slotCountOf(table.slotsOf(shard)));
const linesOf = (transfers: readonly Transfer[]) =>
  transfers.map(({ from, to, slots }) => `${from}>${to} ${slotsText(slots)}`);

it('four shards become eight by moving half of the slots, all at once', () => {
  const transfers = plannedTransfers(SlotTable.founding(4), 8);
  const lines = ['0>4 2048-4095', '1>5 6144-8191', '2>6 10240-12287', '3>7 14336-16383'];
  expect(linesOf(transfers)).toEqual(lines);
  expect(parallelTransfers(transfers)).toEqual(transfers);
});

it('a shard takes part in one transfer at a time', () => {
  const transfers = plannedTransfers(SlotTable.founding(2), 6);
  expect(parallelTransfers(transfers).map(({ from }) => from)).toEqual([0, 1]);
  expect(parallelTransfers(plannedTransfers(SlotTable.founding(4), 1))).toHaveLength(1);
});

it('a cluster as it was founded has nothing to move', () => {
  for (const count of [1, 3, 7, 100]) {
    expect(plannedTransfers(SlotTable.founding(count), count)).toEqual([]);
  }
});

it('any series of changes gives even shares, with the fewest moves and few ranges', async () => {
  const counts = fc.array(upTo(9), { minLength: 1, maxLength: 3 });
  const property = fc.property(upTo(9), counts, (founded, wanted) => {
    let table = SlotTable.founding(founded);
    for (const count of wanted) {
      const transfers = plannedTransfers(table, count);
      const share = Math.floor(slotCount / count);
      const before = sizesOf(table, count);
      const odd = Math.min(slotCount % count, before.filter((size) => size > share).length);
      const keptMax = before.reduce((sum, size) => sum + Math.min(size, share), odd);
      expect(slotCountOf(transfers.flatMap(({ slots }) => slots))).toBe(slotCount - keptMax);
      expect(transfers.length).toBeLessThan(Math.max(table.count, count));
      table = transfers.reduce(after, table);
      for (const size of sizesOf(table, count)) expect([share, share + 1]).toContain(size);
      expect(plannedTransfers(table, count)).toEqual([]);
    }
  });
  await fc.assert(property, options);
});

it('after any part of any transfer, the plan is the rest', async () => {
  const parts = fc.array(fc.tuple(fc.nat(), upTo(3000)), { maxLength: 6 });
  const property = fc.property(upTo(7), upTo(7), upTo(7), parts, (founded, first, count, steps) => {
    let table = resharded(SlotTable.founding(founded), first);
    let expected = plannedTransfers(table, count);
    for (const [choice, length] of steps) {
      const transfer = expected[choice % expected.length];
      if (transfer === undefined) return;
      const start = transfer.slots[0]?.first ?? 0;
      const slots = intersectionOf(transfer.slots, [{ first: start, last: start + length - 1 }]);
      table = after(table, { ...transfer, slots });
      expected = expected
        .map((one) => ({ ...one, slots: differenceOf(one.slots, slots) }))
        .filter((one) => one.slots.length > 0);
      expect(plannedTransfers(table, count)).toEqual(expected);
    }
  });
  await fc.assert(property, options);
});

it('a shard that stays keeps its heavy slots, and gives others instead', () => {
  const heavy = [{ first: 9000, last: 9000 }];
  const transfers = plannedTransfers(SlotTable.founding(1), 2, heavy);
  expect(linesOf(transfers)).toEqual(['0>1 8191-8999,9001-16383']);
});

it('with any heavy slots the plan ends, and the shards that go away are empty', async () => {
  const range = fc
    .tuple(upTo(slotCount - 1, 0), upTo(9000, 0))
    .map(([first, more]) => ({ first, last: Math.min(slotCount - 1, first + more) }));
  const ranges = fc.array(range, { maxLength: 3 }).map((some) => unionOf(some));
  const property = fc.property(upTo(6), upTo(6), ranges, (founded, count, heavy) => {
    const before = SlotTable.founding(founded);
    const table = resharded(before, count, heavy);
    expect(plannedTransfers(table, count, heavy)).toEqual([]);
    expect(sizesOf(table, count).reduce((sum, size) => sum + size)).toBe(slotCount);
    for (const shard of allShards(count)) {
      const own = intersectionOf(before.slotsOf(shard), heavy);
      expect(differenceOf(own, table.slotsOf(shard))).toEqual([]);
    }
  });
  await fc.assert(property, options);
});
