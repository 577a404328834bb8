import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { needs } from '@kiwi/test-needs';
import { sameReply } from '../compare.ts';
import { CommandRunner } from '@kiwi/commands/testing';
import { malformedOlderPayloads, olderPayloads, rdbTypes, sealPayload } from '@kiwi/rdb/testing';
import { OracleServer } from '@kiwi/redis-recording';
import type { ClientSubject } from '@kiwi/redis-recording';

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

const describeWithRedis = needs(describe, 'redis-server-7.2');

describeWithRedis('redis-server and Kiwi read the same', () => {
  let redis: OracleServer;
  let theirs: ClientSubject;
  beforeAll(async () => {
    redis = await OracleServer.start();
    theirs = await redis.connect(2);
  });
  afterAll(() => redis.stop());

  it.each(olderPayloads)('%s', async (_name, sealed, look) => {
    const ours = new CommandRunner(dataCommands);
    const restore = ['RESTORE', 'k', '0', sealed, 'REPLACE'];
    expect(ours.raw(2, ...restore)).toBe('+OK\r\n');
    expect(await theirs.raw(restore)).toBe('+OK\r\n');
    const actual = ours.raw(2, ...look);
    const expected = await theirs.raw(look);
    if (!sameReply(look, expected, actual)) expect(actual).toBe(expected);
  });
});
