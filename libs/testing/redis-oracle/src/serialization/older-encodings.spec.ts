import { afterAll, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { sameReply } from '../compare.ts';
import { CommandRunner } from '@kiwi/commands/testing';
import { malformedOlderPayloads, olderPayloads, rdbTypes, sealPayload } from '@kiwi/rdb/testing';
import { Recording } from '@kiwi/redis-recording';

it.each(malformedOlderPayloads)('refuses %s', (_name, sealed) => {
  const runner = new CommandRunner(dataCommands);
  expect(runner.run('RESTORE', 'k', '0', sealed)).toEqual({ error: 'ERR Bad data format' });
});

it('takes known types of newer versions, and refuses unknown ones', () => {
  const runner = new CommandRunner(dataCommands);
  const restore = (type: number, version: number) =>
    runner.run('RESTORE', 'k', '0', sealPayload(Buffer.from([type, 1, 97]), version), 'REPLACE');
  expect(restore(rdbTypes.string, 99)).toBe('OK');
  expect(runner.run('GET', 'k')).toBe('a');
  expect(restore(200, 99)).toEqual({ error: 'ERR DUMP payload version or checksum are wrong' });
  expect(restore(200, 12)).toEqual({ error: 'ERR Bad data format' });
});

describe('Kiwi reads the same as a recording of redis-server', () => {
  const recording = new Recording(new URL('../../recordings/', import.meta.url), 'Older encodings');
  afterAll(() => recording.close());

  it.each(olderPayloads)('%s', async (name, sealed, look) => {
    const ours = new CommandRunner(dataCommands);
    const restore = ['RESTORE', 'k', '0', sealed, 'REPLACE'];
    expect(ours.raw(2, ...restore)).toBe('+OK\r\n');
    const actual = ours.raw(2, ...look);
    const answers = await recording.answersTo(name, [sealed, look], async (redis) => {
      const theirs = await redis.connect(2);
      expect(await theirs.raw(restore)).toBe('+OK\r\n');
      return theirs.raw(look);
    });
    for (const expected of answers) {
      if (!sameReply(look, expected, actual)) expect(actual).toBe(expected);
    }
  });
});
