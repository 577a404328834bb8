import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { CommandRunner } from '../testing/run.ts';
import { stringBytesMax } from '@kiwi/datatypes';
import { stringCommands } from './string-commands.ts';

const wrongType = { error: 'WRONGTYPE Operation against a key holding the wrong kind of value' };
const notAnInteger = { error: 'ERR value is not an integer or out of range' };
const tooLong = { error: 'ERR string exceeds maximum allowed size (proto-max-bulk-len)' };

function createRunner() {
  const redis = new CommandRunner(stringCommands);
  redis.run('SET', 'text', 'Hello World');
  redis.run('SET', 'number', '1234');
  redis.db.putKeepingTtl('hash', new HashValue());
  return redis;
}

describe('SETRANGE', () => {
  it('overwrites, extends, and keeps the deadline', () => {
    const redis = createRunner();
    redis.db.setDeadline('text', redis.nowMs + 1000);
    expect(redis.run('SETRANGE', 'text', '6', 'Redis')).toBe(11);
    expect(redis.run('SETRANGE', 'text', '10', 'SSS')).toBe(13);
    expect(redis.run('GET', 'text')).toBe('Hello RediSSS');
    expect(redis.run('SETRANGE', 'number', '1', 'x')).toBe(4);
    expect(redis.run('GET', 'number')).toBe('1x34');
    expect(redis.db.deadline('text')).toBe(redis.nowMs + 1000);
  });

  it('fills a gap with zero bytes', () => {
    const redis = createRunner();
    expect(redis.run('SETRANGE', 'new', '3', 'x')).toBe(4);
    expect(redis.run('GET', 'new')).toBe('\0\0\0x');
  });

  it('with nothing to write changes nothing', () => {
    const redis = createRunner();
    expect(redis.run('SETRANGE', 'missing', '10', '')).toBe(0);
    expect(redis.run('SETRANGE', 'text', '9223372036854775807', '')).toBe(11);
    expect(redis.db.has('missing')).toBe(false);
  });

  it('refuses invalid offsets and results that would be too long', () => {
    const redis = createRunner();
    expect(redis.run('SETRANGE', 'text', '-1', 'x')).toEqual({
      error: 'ERR offset is out of range',
    });
    expect(redis.run('SETRANGE', 'text', 'x', 'x')).toEqual(notAnInteger);
    expect(redis.run('SETRANGE', 'text', String(stringBytesMax), 'x')).toEqual(tooLong);
    expect(redis.run('SETRANGE', 'text', '9223372036854775807', 'x')).toEqual(tooLong);
    expect(redis.run('SETRANGE', 'hash', '0', 'x')).toEqual(wrongType);
    expect(redis.run('GET', 'text')).toBe('Hello World');
  });
});
