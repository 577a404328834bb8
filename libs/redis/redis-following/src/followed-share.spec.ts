import { expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { shareOf } from './source-commands.ts';

const table = new CommandTable(dataCommands);

/** What each of two shards applies while database 1 is pinned. The slot of `a` is in shard 1. */
function sharesOf(db: number, line: string): (string | null)[] {
  const args = line.split(' ');
  const command = table.resolve(args) as DataCommand;
  return [0, 1].map(
    (index) => shareOf({ index, count: 2 }, [1], db, command, args)?.join(' ') ?? null,
  );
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
