import { expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { RdbFileWriter } from '@kiwi/rdb';
import { until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { startFollower } from './testing/follower.ts';
import { PartialRedis } from './testing/partial-redis.ts';

it('a large value arrives in pieces, with the deadlines that its Redis has yet to enforce', async () => {
  const hash = new HashValue();
  for (let i = 0; i < 60; i++) hash.set(`f${i}`, 'x'.repeat(100_000));
  hash.setDeadline('f58', 1000);
  hash.setDeadline('f59', 4_102_444_800_000);
  const writer = new RdbFileWriter();
  writer.key(0, 'hash', hash, 4_200_000_000_000);
  const file = Buffer.concat([writer.take(), writer.end()]);
  const stream = '*5\r\n$8\r\nHPERSIST\r\n$4\r\nhash\r\n$6\r\nFIELDS\r\n$1\r\n1\r\n$3\r\nf58\r\n';
  const redis = await PartialRedis.start(file, file.length, stream);
  const server = await startFollower();
  const client = await server.connect();
  const ask = async (line: string) => plainReply(await client.command(...line.split(' ')));
  try {
    await ask(`REPLICAOF 127.0.0.1 ${redis.port}`);
    const end = `master_repl_offset:${100 + stream.length}\r`;
    await until(async () => String(await ask('INFO replication')).includes(end));
    expect(await ask('HLEN hash')).toBe(60);
    expect(await ask('PEXPIRETIME hash')).toBe(4_200_000_000_000);
    expect(await ask('HPEXPIRETIME hash FIELDS 2 f58 f59')).toEqual([-1, 4_102_444_800_000]);
  } finally {
    await client.close();
    await server.stop();
    await redis.stop();
  }
});
