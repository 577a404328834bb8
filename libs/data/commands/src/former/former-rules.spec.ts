import { expect, it, jest } from '@jest/globals';
import type { Database, Revision } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import { CommandRunner } from '../testing/run.ts';

const syntax = { error: 'ERR syntax error' };
const error = (start: string) => ({ error: expect.stringContaining(`ERR ${start}`) as unknown });
const noCount = error('count should be greater than 0');
const entries = (...ids: string[]) => [['stream', ids.map((id) => [id, ['f', 'v']])]];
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
  [7, 'ZMOVE set target MIN COUNT 0', null, noCount],
  [7, 'ZMOVE set target BYSCORE 0 1 COUNT 0', null, noCount],
  [7, 'BZMOVE set target MAX 0 COUNT 0', null, noCount],
  [7, 'ZMOVEMEMBER set target MEMBERS 1 xx NX', error('nummembers'), [['xx', '1']]],
  [7, 'XREAD MAXCOUNT x STREAMS stream 0', error('MAXCOUNT must'), error('value is not')],
  [7, 'XREAD MAXSIZE 40 STREAMS stream 0', entries('1-0'), entries('1-0', '2-0')],
  // Keys and members may have the names of later options.
  [1, 'BITOP AND one one', 1, 1],
  [1, 'ZUNIONSTORE count 1 count', 1, 1],
  [1, 'GEOSEARCHSTORE bypolygon count FROMMEMBER bypolygon BYRADIUS 1 m', 1, 1],
  [7, 'ZMOVEMEMBER set target NX MEMBERS 1 xx', [['xx', '1']], [['xx', '1']]],
])('revision %i and the next one each have their result of %s', (last, line, ...results) => {
  const replies = [last, last + 1].map((rules) => {
    const runner = new CommandRunner(dataCommands);
    runner.keyspace.revision = rules as Revision;
    runner.run('SET', 'one', '1');
    runner.run('GEOADD', 'count', '1', '1', 'bypolygon');
    runner.run('ZADD', 'set', '1', 'xx');
    for (const id of ['1', '2', '3']) runner.run('XADD', 'stream', id, 'f', 'v');
    return runner.run(...line.split(' '));
  });
  expect(replies).toEqual(results);
});

it.each([
  ['ZMOVE set target MIN', 'zpopmin'],
  ['BZMOVE set target MAX 0', 'zpopmax'],
  ['ZMOVE set target BYSCORE 0 1', 'zrem'],
])('%s reports %s for its source from the eighth revision on', (line, event) => {
  const events = ([7, 8] as const).map((rules) => {
    const runner = new CommandRunner(dataCommands);
    runner.keyspace.revision = rules;
    runner.run('ZADD', 'set', '1', 'a');
    const notify = jest.spyOn(runner.keyspace.databases[0] as Database, 'notify');
    runner.run(...line.split(' '));
    return notify.mock.calls[0]?.[1];
  });
  expect(events).toEqual(['zrem', event]);
});
