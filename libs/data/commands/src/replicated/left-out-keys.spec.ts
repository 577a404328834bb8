import { describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import type { DataCommand } from '../table/command.ts';
import { LeftOutKeys } from './left-out-keys.ts';

function follow(what: string, line: string, rules: Revision = revision.seventh) {
  const keys = new LeftOutKeys();
  keys.replaceWith([[0, 'k', what]]);
  const args = line.split(' ');
  const command = dataCommands.find(({ name }) => name === args[0]?.toLowerCase()) as DataCommand;
  const isRun = keys.follow({ command, args, db: 0 }, rules) !== null;
  return { isRun, isReported: keys.size === 1 };
}

describe('a key of an unknown type that was left out', () => {
  const unknown = 'a value of the unknown type 35';

  it.each(['HINCRBY k age 1', 'SADD k a', 'APPEND k a', 'SREM k a'])(
    'stays so after %s',
    (line) => {
      expect(follow(unknown, line)).toEqual({ isRun: false, isReported: true });
    },
  );

  it.each(['SET k v XX', 'DEL k other', 'UNLINK k', 'MSET k v', 'SUNIONSTORE k other'])(
    'is replaced by %s',
    (line) => expect(follow(unknown, line)).toEqual({ isRun: true, isReported: false }),
  );

  it.each(['SMOVE k other a', 'SUNIONSTORE other k'])('halts the migration at %s', (line) => {
    expect(() => follow(unknown, line)).toThrow('left out');
  });

  it('is forgotten where an old log replays', () => {
    expect(follow(unknown, 'SADD k a', revision.sixth)).toEqual({ isRun: true, isReported: false });
  });
});

it('an array is gone when a command of another type has succeeded', () => {
  expect(follow('an array', 'SADD k a')).toEqual({ isRun: true, isReported: false });
});
