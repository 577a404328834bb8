import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { CommandRunner } from '../testing/run.ts';
import { stringCommands } from './string-commands.ts';

const wrongType = { error: 'WRONGTYPE Operation against a key holding the wrong kind of value' };
const notAnInteger = { error: 'ERR value is not an integer or out of range' };

function createRunner() {
  const redis = new CommandRunner(stringCommands);
  redis.run('SET', 'text', 'Hello World');
  redis.run('SET', 'number', '1234');
  redis.db.putKeepingTtl('hash', new HashValue());
  return redis;
}

describe.each(['GETRANGE', 'SUBSTR'])('%s', (command) => {
  it.each([
    ['0', '4', 'Hello'],
    ['0', '-1', 'Hello World'],
    ['-5', '-1', 'World'],
    ['-100', '4', 'Hello'],
    ['6', '100', 'World'],
    ['5', '3', ''],
    ['11', '20', ''],
    ['-1', '-5', ''],
    ['0', '-100', 'H'],
    ['-9223372036854775808', '9223372036854775807', 'Hello World'],
    ['9223372036854775807', '9223372036854775807', ''],
  ])('from %s to %s is %j', (start, end, part) => {
    expect(createRunner().run(command, 'text', start, end)).toBe(part);
  });

  it('reads numbers as text and missing keys as the empty string', () => {
    const redis = createRunner();
    expect(redis.run(command, 'number', '1', '2')).toBe('23');
    expect(redis.run(command, 'missing', '0', '-1')).toBe('');
  });

  it('checks the offsets before the type', () => {
    const redis = createRunner();
    expect(redis.run(command, 'hash', 'x', '1')).toEqual(notAnInteger);
    expect(redis.run(command, 'hash', '0', '1')).toEqual(wrongType);
  });
});
