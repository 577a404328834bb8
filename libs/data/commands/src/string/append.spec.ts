import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { CommandRunner } from '../testing/run.ts';
import { stringBytesMax } from '@kiwi/datatypes';
import { stringCommands } from './string-commands.ts';

const wrongType = { error: 'WRONGTYPE Operation against a key holding the wrong kind of value' };
const tooLong = { error: 'ERR string exceeds maximum allowed size (proto-max-bulk-len)' };

function createRunner() {
  const redis = new CommandRunner(stringCommands);
  redis.run('SET', 'text', 'Hello World');
  redis.run('SET', 'number', '1234');
  redis.db.putKeepingTtl('hash', new HashValue());
  return redis;
}

describe('APPEND', () => {
  it('creates, extends, and keeps the deadline', () => {
    const redis = createRunner();
    expect(redis.run('APPEND', 'new', '12')).toBe(2);
    redis.db.setDeadline('new', redis.nowMs + 1000);
    expect(redis.run('APPEND', 'new', '3')).toBe(3);
    expect(redis.run('APPEND', 'new', '')).toBe(3);
    expect(redis.run('GET', 'new')).toBe('123');
    expect(redis.db.deadline('new')).toBe(redis.nowMs + 1000);
    expect(redis.run('APPEND', 'number', 'x')).toBe(5);
    expect(redis.run('GET', 'number')).toBe('1234x');
  });

  it('refuses other types', () => {
    expect(createRunner().run('APPEND', 'hash', 'x')).toEqual(wrongType);
  });

  it('refuses a result that would be too long', () => {
    const redis = createRunner();
    // A rope: V8 joins the halves only when they are read.
    const half = 'x'.repeat(stringBytesMax / 2);
    redis.db.putKeepingTtl('long', half + half);
    expect(redis.run('APPEND', 'long', 'x')).toEqual(tooLong);
    expect(redis.run('STRLEN', 'long')).toBe(stringBytesMax);
  });
});
