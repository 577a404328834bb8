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

describe('GET', () => {
  it('returns text, numbers and null', () => {
    const redis = createRunner();
    expect(redis.run('GET', 'text')).toBe('hello');
    expect(redis.run('GET', 'number')).toBe('42');
    expect(redis.run('GET', 'missing')).toBeNull();
  });

  it('writes null as each protocol does', () => {
    const redis = createRunner();
    expect(redis.raw(2, 'GET', 'missing')).toBe('$-1\r\n');
    expect(redis.raw(3, 'GET', 'missing')).toBe('_\r\n');
  });

  it('returns every byte unchanged', () => {
    const redis = createRunner();
    const bytes = String.fromCharCode(...Array.from({ length: 256 }, (_, i) => i));
    redis.run('SET', bytes, bytes);
    expect(redis.run('GET', bytes)).toBe(bytes);
  });

  it('refuses other types', () => {
    expect(createRunner().run('GET', 'hash')).toEqual(wrongType);
  });
});
