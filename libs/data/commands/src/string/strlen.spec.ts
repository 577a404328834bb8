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

describe('STRLEN', () => {
  it('counts bytes', () => {
    const redis = createRunner();
    expect(redis.run('STRLEN', 'text')).toBe(5);
    expect(redis.run('STRLEN', 'number')).toBe(2);
    expect(redis.run('STRLEN', 'missing')).toBe(0);
    expect(redis.run('STRLEN', 'hash')).toEqual(wrongType);
  });
});
