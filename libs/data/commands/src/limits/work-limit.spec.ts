import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { SetValue, SortedSetValue } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import { RecordingReply } from '../testing/recording-reply.ts';
import { CommandRunner } from '../testing/run.ts';

const range = (count: number) => Array.from({ length: count }, (_, i) => String(i));
const times = (count: number, ...words: string[]) => range(count).flatMap(() => words);
const members = range(2000).map((i) => `m${i}`);
const long = '0'.repeat(2 ** 20);

function filledRunner(rules: Revision = revision.ninth): CommandRunner {
  const runner = new CommandRunner(dataCommands);
  runner.keyspace.revision = rules;
  runner.run('SADD', 'set', ...members);
  runner.run('ZADD', 'zset', ...members.flatMap((member, i) => [String(-i), member]));
  for (const i of range(200)) runner.run('SADD', `seen${i}`, `m${i}0`, 'other');
  runner.run('SET', 'text', long);
  runner.run('HSET', 'longHash', 'f', long);
  runner.run('SADD', 'longSet', long);
  runner.run('ZADD', 'longZset', '1', long);
  runner.run('RPUSH', 'list', ...times(100, 'ex'));
  runner.run('XADD', 'stream', '1', 'f', long);
  runner.run('XGROUP', 'CREATE', 'stream', 'g', '0');
  return runner;
}

afterEach(() => void jest.restoreAllMocks());

describe('an operation on many sets', () => {
  const runner = filledRunner();
  const seen = range(200).map((i) => `seen${i}`);
  const left = members.filter((member) => !/.\d0$/.test(member));

  it.each<[string, string[], unknown]>([
    ['ZDIFF', ['201', 'zset', ...seen], left.toReversed()],
    ['ZDIFFSTORE', ['to', '201', 'set', ...seen], left.length],
    ['SDIFFCARD', ['201', 'set', ...seen], left.length],
    ['SDIFFCARD', ['201', 'set', ...seen, 'LIMIT', '7'], 7],
    ['SDIFFSTORE', ['to', 'seen5', ...times(20_000, 'set')], 1],
    ['SUNIONSTORE', ['to', ...times(200, 'set')], 2000],
    ['SINTERSTORE', ['to', ...times(200, 'set')], 2000],
    ['SUNIONCARD', ['200', ...times(200, 'set')], 2000],
    ['ZINTERCARD', ['200', ...times(100, 'set', 'zset')], 2000],
  ])('%s looks at each member only a few times', (name, args, expected) => {
    const has = jest.spyOn(SetValue.prototype, 'has');
    const scoreOf = jest.spyOn(SortedSetValue.prototype, 'scoreOf');
    expect(runner.run(name, ...args)).toEqual(expected);
    expect(has.mock.calls.length + scoreOf.mock.calls.length).toBeLessThan(3 * members.length);
  });
});

describe('a command whose arguments multiply its work', () => {
  const refusal = {
    error: expect.stringContaining('more than 500000000 units of work') as unknown,
  };
  const runner = filledRunner();
  for (const i of range(3000)) {
    runner.run('XGROUP', 'CREATE', 'stream', i, '0');
    runner.run('XCLAIM', 'stream', i, 'c', '0', '1', 'FORCE', 'JUSTID');
  }

  it.each<[string, string[]]>([
    ['ZUNIONSTORE', ['to', '20000', ...times(20_000, 'zset')]],
    ['ZINTERSTORE', ['to', '5000', ...times(5000, 'longZset')]],
    ['MGET', times(5000, 'text')],
    ['HMGET', ['longHash', ...times(5000, 'f')]],
    ['HGETEX', ['longHash', 'EX', '9', 'FIELDS', '5000', ...times(5000, 'f')]],
    ['HRANDFIELD', ['longHash', '-5000', 'WITHVALUES']],
    ['SRANDMEMBER', ['longSet', '-5000']],
    ['ZRANDMEMBER', ['longZset', '-5000']],
    ['SORT', ['list', 'ALPHA', ...times(50, 'GET', 't*t'), 'STORE', 'to']],
    ['XCLAIM', ['stream', 'g', 'c', '0', ...times(5000, '1'), 'FORCE']],
    ['XREAD', ['STREAMS', ...times(5000, 'stream'), ...times(5000, '0')]],
    ['XREADGROUP', ['GROUP', '0', 'c', 'STREAMS', ...times(5000, 'stream'), ...times(5000, '0')]],
    ['XDELEX', ['stream', 'DELREF', 'IDS', '20000', ...times(20_000, '1')]],
    ['KEYS', [`[${long.repeat(4)}]`]],
  ])('%s is refused, and changes nothing', (name, args) => {
    expect(runner.run(name, ...args)).toEqual(refusal);
    expect(runner.run('EXISTS', 'to')).toBe(0);
    expect(runner.run('HTTL', 'longHash', 'FIELDS', '1', 'f')).toEqual([-1]);
    expect(runner.run('XLEN', 'stream')).toBe(1);
  });

  it('runs if its reply lacks the long values', () => {
    expect(runner.run('HRANDFIELD', 'longHash', '-5000')).toHaveLength(5000);
    expect(runner.run('HMGET', 'longHash', 'f', ...times(5000, 'none'))).toHaveLength(5001);
    expect(runner.run('MGET', ...times(20, 'text'), ...times(5000, 'set'))).toHaveLength(5020);
  });

  it('runs in a log of the eighth revision', () => {
    const former = filledRunner(revision.eighth);
    expect((former.run('MGET', ...times(5000, 'text')) as unknown[]).length).toBe(5000);
  });
});

describe('a script', () => {
  /** What it pays beyond the arguments and the reply. */
  function unitsOf(rules: Revision, line: string): number {
    const runner = filledRunner(rules);
    const { keyspace, encodingLimits, nowMs } = runner;
    runner.run('SET', 'a'.repeat(50_000), '1');
    if (line === 'RANDOMKEY') {
      runner.select(1);
      for (const key of members) runner.run('SET', key, '1', 'PX', '1');
      runner.advance(5);
    }
    const base = { db: runner.db, keyspace, encodingLimits, nowMs, blocking: null };
    const context: CommandContext = { ...base, random: () => 0.5, unpaidWork: 0 };
    const args = line.split(' ');
    const command = runner.table.resolve(args) as DataCommand;
    const units = command.work === 'constant' ? 0 : command.work(context, args, command);
    command.handler(context, args, new RecordingReply());
    return units + (context.unpaidWork ?? 0);
  }

  it.each([
    'SUNIONSTORE to longSet',
    'ZUNIONSTORE to 1 longZset',
    'SDIFFCARD 1 longSet',
    'SSCAN longSet 0 MATCH x',
    'SORT list BY t*t ALPHA LIMIT 0 0',
    'KEYS *aaaaaaab*',
    'LCS text none',
    'RANDOMKEY',
  ])('pays for the long elements or the search of %s from the ninth revision on', (line) => {
    expect(unitsOf(revision.eighth, line)).toBeLessThan(10_000);
    expect(unitsOf(revision.ninth, line)).toBeGreaterThan(30_000);
  });
});
