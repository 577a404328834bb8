import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { CommandRunner } from '../testing/run.ts';
import { stringCommands } from './string-commands.ts';

const createRunner = () => new CommandRunner(stringCommands);

describe('MSET', () => {
  it('sets every key, replacing old values and their deadlines', () => {
    const redis = createRunner();
    redis.db.putUntil('a', new HashValue(), redis.nowMs + 1000);
    expect(redis.run('MSET', 'a', '1', 'b', '2', 'a', '3')).toBe('OK');
    expect(redis.run('MGET', 'a', 'b')).toEqual(['3', '2']);
    expect(redis.db.deadline('a')).toBeNull();
  });

  it('refuses a key without a value and sets nothing', () => {
    const redis = createRunner();
    expect(redis.run('MSET', 'a', '1', 'b')).toEqual({
      error: "ERR wrong number of arguments for 'mset' command",
    });
    expect(redis.db.size).toBe(0);
  });
});

describe('MSETNX', () => {
  it('sets all keys when none exists', () => {
    const redis = createRunner();
    expect(redis.run('MSETNX', 'a', '1', 'b', '2', 'a', '3')).toBe(1);
    expect(redis.run('MGET', 'a', 'b')).toEqual(['3', '2']);
  });

  it('sets nothing if one of the keys exists, with any type', () => {
    const redis = createRunner();
    redis.db.putKeepingTtl('hash', new HashValue());
    expect(redis.run('MSETNX', 'a', '1', 'hash', '2')).toBe(0);
    expect(redis.db.has('a')).toBe(false);
  });

  it('refuses a key without a value', () => {
    expect(createRunner().run('MSETNX', 'a', '1', 'b')).toEqual({
      error: "ERR wrong number of arguments for 'msetnx' command",
    });
  });
});
