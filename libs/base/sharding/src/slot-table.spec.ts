import { describe, expect, it } from '@jest/globals';
import type { Ownership } from './ownership.ts';
import { differenceOf, intersectionOf, parseSlots, slotsText, unionOf } from './slot-ranges.ts';
import type { SlotRanges } from './slot-ranges.ts';
import { SlotTable } from './slot-table.ts';

const slots = (text: string) => parseSlots(text) as SlotRanges;

function claim(epoch: number, owned: string, rest: Partial<Ownership> = {}): Ownership {
  return { epoch, slots: slots(owned), frozen: [], count: 2, pinned: [], ...rest };
}

describe('sets of slots', () => {
  it('have one text each', () => {
    const one = slots('0-9,20-29');
    const other = slots('5-19,16383');
    const results = [unionOf(one, other), intersectionOf(one, other), differenceOf(one, other)];
    expect(results.map(slotsText)).toEqual(['0-29,16383', '5-9', '0-4,20-29']);
  });

  it.each(['1-0', '0-16384', '0-1,2-3', '3,1', '1.5', 'a', '1-2-3', ','])('refuse %s', (text) => {
    expect(parseSlots(text)).toBeNull();
  });
});

describe('a table of slots', () => {
  const founded = SlotTable.founding(2);

  it('believes the newer of two claims, whichever it hears first', () => {
    const stale = claim(3, '0-8191');
    const newer = claim(5, '100,8192-16383');
    for (const table of [
      founded.with(0, stale).with(1, newer),
      founded.with(1, newer).with(0, stale),
    ]) {
      expect([table.ownerOf(99), table.ownerOf(100)]).toEqual([0, 1]);
      expect(slotsText(table.slotsOf(0))).toBe('0-99,101-8191');
    }
  });

  it('ignores what is not news', () => {
    const table = founded.with(0, claim(3, '0-99'));
    expect(table.with(0, claim(2, '0-8191'))).toBe(table);
  });

  it('opens a frozen slot for reads only', () => {
    const table = founded.with(0, claim(1, '0-8191', { frozen: slots('7') }));
    expect([table.isOpen(7, false), table.isOpen(7, true), table.isSettled]).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('closes a slot between two owners, and still names the last one', () => {
    const table = founded.with(1, claim(2, '8193-16383'));
    expect([table.isOpen(8192, false), table.ownerOf(8192), table.isSettled]).toEqual([
      false,
      1,
      false,
    ]);
  });

  it('names the databases about whose pinning the shards differ', () => {
    const table = founded.with(1, claim(1, '8192-16383', { pinned: [3] }));
    expect(table.undecided).toEqual([3]);
    expect(table.with(0, claim(2, '0-8191', { pinned: [3] })).undecided).toEqual([]);
  });
});

it('a table has a highest epoch although it knows nothing of a shard in between', () => {
  expect(SlotTable.founding(1).with(2, claim(7, '')).highestEpoch).toBe(7);
});

it('a retired shard has no slots, although the table never heard it give them up', () => {
  const table = SlotTable.founding(2).with(0, claim(5, '0-16383', { count: 1 }));
  expect(table.hasSlots(1)).toBe(false);
  expect(table.with(0, claim(6, '0-16383', { count: 2 })).hasSlots(1)).toBe(false);
});
