import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { CommandRunner } from '../testing/run.ts';
import { stringCommands } from './string-commands.ts';

const syntax = { error: 'ERR syntax error' };

function createRunner() {
  const redis = new CommandRunner(stringCommands);
  redis.run('SET', 'text', 'hello');
  redis.run('SET', 'number', '42');
  redis.db.putKeepingTtl('hash', new HashValue());
  return redis;
}

describe('GETEX', () => {
  it('without options changes nothing', () => {
    const redis = createRunner();
    redis.db.setDeadline('text', redis.nowMs + 5000);
    expect(redis.run('GETEX', 'text')).toBe('hello');
    expect(redis.db.deadline('text')).toBe(redis.nowMs + 5000);
  });

  it.each([
    ['EX', '10', 10_000],
    ['px', '10', 10],
  ])('sets a time to live with %s', (option, time, ms) => {
    const redis = createRunner();
    expect(redis.run('GETEX', 'number', option, time)).toBe('42');
    expect(redis.db.deadline('number')).toBe(redis.nowMs + ms);
  });

  it.each([
    ['EXAT', '5000000000', 5_000_000_000_000],
    ['PXAT', '5000000000000', 5_000_000_000_000],
  ])('sets a deadline with %s', (option, time, deadlineMs) => {
    const redis = createRunner();
    redis.run('GETEX', 'text', option, time);
    expect(redis.db.deadline('text')).toBe(deadlineMs);
  });

  it('deletes the key if the deadline is in the past, but returns the value', () => {
    const redis = createRunner();
    expect(redis.run('GETEX', 'text', 'PXAT', '1')).toBe('hello');
    expect(redis.db.size).toBe(2);
  });

  it('removes the deadline with PERSIST', () => {
    const redis = createRunner();
    redis.db.setDeadline('text', redis.nowMs + 5000);
    expect(redis.run('GETEX', 'text', 'PERSIST')).toBe('hello');
    expect(redis.db.deadline('text')).toBeNull();
  });

  it('returns null for a missing key before it looks at the time', () => {
    const redis = createRunner();
    expect(redis.run('GETEX', 'missing', 'EX', 'x')).toBeNull();
    expect(redis.run('GETEX', 'text', 'EX', 'x')).toEqual({
      error: 'ERR value is not an integer or out of range',
    });
    expect(redis.run('GETEX', 'text', 'EX', '0')).toEqual({
      error: "ERR invalid expire time in 'getex' command",
    });
  });

  it.each([['NX'], ['KEEPTTL'], ['EX'], ['PERSIST', 'EX', '1'], ['EX', '1', 'PX', '1'], ['foo']])(
    'refuses the options %s %s %s',
    (...options) => {
      expect(createRunner().run('GETEX', 'text', ...options)).toEqual(syntax);
    },
  );
});
