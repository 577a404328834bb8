import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { CommandRunner } from '../testing/run.ts';
import { stringCommands } from './string-commands.ts';

const createRunner = () => new CommandRunner(stringCommands);

describe('MGET', () => {
  it('returns null for missing keys and for other types', () => {
    const redis = createRunner();
    redis.run('MSET', 'a', '1', 'b', 'text');
    redis.db.putKeepingTtl('hash', new HashValue());
    expect(redis.run('MGET', 'a', 'missing', 'b', 'hash', 'a')).toEqual([
      '1',
      null,
      'text',
      null,
      '1',
    ]);
  });

  it('reads what an MSET of several prefetched groups has written last', () => {
    const redis = createRunner();
    const keys = Array.from({ length: 101 }, (_, i) => `k${i % 70}`);
    redis.run('MSET', ...keys.flatMap((key, i) => [key, `v${i}`]));
    expect(redis.run('MGET', 'missing', ...keys)).toEqual([
      null,
      ...keys.map((key) => `v${keys.lastIndexOf(key)}`),
    ]);
  });
});
