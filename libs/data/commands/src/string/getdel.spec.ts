import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { CommandRunner } from '../testing/run.ts';
import { stringCommands } from './string-commands.ts';

const wrongType = { error: 'WRONGTYPE Operation against a key holding the wrong kind of value' };

function createRunner() {
  const redis = new CommandRunner(stringCommands);
  redis.run('SET', 'text', 'hello');
  redis.run('SET', 'number', '42');
  redis.db.putKeepingTtl('hash', new HashValue());
  return redis;
}

describe('GETDEL', () => {
  it('returns the value and deletes the key', () => {
    const redis = createRunner();
    expect(redis.run('GETDEL', 'text')).toBe('hello');
    expect(redis.run('GETDEL', 'text')).toBeNull();
  });

  it('does not delete other types', () => {
    const redis = createRunner();
    expect(redis.run('GETDEL', 'hash')).toEqual(wrongType);
    expect(redis.db.has('hash')).toBe(true);
  });
});
