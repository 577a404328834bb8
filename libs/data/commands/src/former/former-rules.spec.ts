import { expect, it } from '@jest/globals';
import type { Revision } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import { CommandRunner } from '../testing/run.ts';

const syntax = { error: 'ERR syntax error' };
const polygon = 'BYPOLYGON 3 0 0 0 9 9 0';

it.each<[Revision, string, unknown, unknown]>([
  [1, 'BITCOUNT one 0', syntax, 3],
  [1, 'BITOP ONE target one', syntax, 1],
  [1, 'ZUNIONSTORE target 1 count AGGREGATE COUNT', syntax, 1],
  [1, 'ZSCAN count 0 NOSCORES', syntax, ['0', ['bypolygon']]],
  [1, `GEOSEARCHSTORE target count ${polygon}`, syntax, 1],
  [3, 'BITCOUNT none 0 1 WORD', 0, syntax],
  [3, 'BITPOS none 1 0 1 WORD', -1, syntax],
  [3, 'OBJECT REFCOUNT one', 2 ** 31 - 1, 1],
  // Keys and members may have the names of later options.
  [1, 'BITOP AND one one', 1, 1],
  [1, 'ZUNIONSTORE count 1 count', 1, 1],
  [1, 'GEOSEARCHSTORE bypolygon count FROMMEMBER bypolygon BYRADIUS 1 m', 1, 1],
])('revision %i and the next one each have their result of %s', (last, line, ...results) => {
  const replies = [last, last + 1].map((rules) => {
    const runner = new CommandRunner(dataCommands);
    runner.keyspace.revision = rules as Revision;
    runner.run('SET', 'one', '1');
    runner.run('GEOADD', 'count', '1', '1', 'bypolygon');
    return runner.run(...line.split(' '));
  });
  expect(replies).toEqual(results);
});
