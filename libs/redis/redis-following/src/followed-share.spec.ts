import { expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { hasSlot, slotsOf } from '@kiwi/sharding';
import type { SlotRanges } from '@kiwi/sharding';
import { shareOf } from './source-commands.ts';

const table = new CommandTable(dataCommands);

const founded = [0, 1].map((index) => [slotsOf({ index, count: 2 })]);

/** What each of two shards applies while database 1 is pinned. The slot of `a` is in shard 1. */
function sharesOf(db: number, line: string, shards: SlotRanges[] = founded): (string | null)[] {
  const args = line.split(' ');
  const command = table.resolve(args) as DataCommand;
  return shards.map((owned, index) => {
    const isOpen = (slot: number) => hasSlot(owned, slot);
    const slots = { index, isAlone: shards.length === 1, pinned: [1], isOpen };
    return shareOf(slots, db, command, args)?.join(' ') ?? null;
  });
}

it.each(['SET a 1', 'RENAME a b', 'MSET a 1 b 2', 'FLUSHDB'])(
  'shard 0 alone applies %s in a pinned database',
  (line) => expect(sharesOf(1, line)).toEqual([line, null]),
);

it.each(['FLUSHALL', 'SWAPDB 0 2'])('every shard applies %s, also from there', (line) =>
  expect(sharesOf(1, line)).toEqual([line, line]),
);

it('other databases go by slots', () => {
  expect(sharesOf(0, 'MSET a 1 b 2')).toEqual(['MSET b 2', 'MSET a 1']);
});

it.each([
  [1, 'MOVE a 0'],
  [0, 'COPY b b DB 1'],
  [2, 'SWAPDB 0 1'],
])('the link ends when database %i gets %s', (db, line) => {
  expect(() => sharesOf(db, line)).toThrow('between a pinned database and one that is not pinned');
});

it('a shard keeps the slots that it has got by moves', () => {
  const swapped = founded.toReversed();
  expect(sharesOf(0, 'SET a 1', swapped)).toEqual(['SET a 1', null]);
  expect(sharesOf(0, 'DEL a b a', swapped)).toEqual(['DEL a a', 'DEL b']);
});

it.each(['RENAME a b', 'MOVE a 1', 'SWAPDB 0 1'])('the only shard in use applies %s', (line) =>
  expect(sharesOf(0, line, [[]])).toEqual([line]),
);
