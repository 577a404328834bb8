import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { RdbFileWriter } from '@kiwi/rdb';
import { openSocket } from '@kiwi/redis-client';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import type { SpoolDisk } from './step-spool.ts';
import { followerWith } from './testing/follower.ts';
import { PartialRedis } from './testing/partial-redis.ts';

let kiwi: MemoryServer;
let client: RespClient;
let usedBytes: number;
let spool: { writes: number; isOpen: boolean };
const sources: PartialRedis[] = [];
const ask = async (line: string) => plainReply(await client.command(...line.split(' ')));
const shows = (text: RegExp) => until(async () => text.test(String(await ask('INFO replication'))));

const disk: SpoolDisk = {
  space: () => ({ bytes: 1e9, usedBytes }),
  openScratch() {
    const content = Buffer.alloc(1e6);
    spool.isOpen = true;
    return {
      write: (bytes, position) => (spool.writes++, content.set(bytes, position)),
      read: (target, position) => void content.copy(target, 0, position),
      close: () => void (spool.isOpen = false),
    };
  },
};

function fileOf(value: string, keys: number): Buffer {
  const writer = new RdbFileWriter();
  for (let i = 0; i < keys; i++) writer.key(0, `key:${i}`, value, null);
  writer.key(1, 'other', value, 4_200_000_000_000);
  return Buffer.concat([writer.take(), writer.end()]);
}

async function follow(file: Buffer, sentBytes = file.length): Promise<PartialRedis> {
  const redis = await PartialRedis.start(file, sentBytes);
  sources.push(redis);
  await ask(`REPLICAOF 127.0.0.1 ${redis.port}`);
  return redis;
}

beforeEach(async () => {
  usedBytes = 0;
  spool = { writes: 0, isOpen: false };
  kiwi = await MemoryServer.start({ followerFor: followerWith(openSocket, disk) });
  client = await kiwi.connect();
  await follow(fileOf('old', 10));
  await shows(/status:up/);
});
afterEach(async () => {
  await client.close();
  await kiwi.stop();
  for (const redis of sources.splice(0)) redis.stop();
});

it('a second full sync replaces the copy when all of it has arrived', async () => {
  await follow(fileOf('n\xe9w', 2500));
  await shows(/status:up/);
  expect([await ask('DBSIZE'), await ask('GET key:2499')]).toEqual([2500, 'n\xe9w']);
  await ask('SELECT 1');
  expect(await ask('PEXPIRETIME other')).toBe(4_200_000_000_000);
  expect(spool).toEqual({ writes: 6, isOpen: false });
});

it('a takeover during a second full sync has the last complete copy', async () => {
  const file = fileOf('new', 2500);
  await follow(file, file.length - 1000);
  await until(() => spool.writes > 0);
  expect(await ask('GET key:1')).toBe('old');
  expect(await ask('REPLICAOF NO ONE')).toBe('OK');
  expect(await ask('DBSIZE')).toBe(10);
  await until(() => !spool.isOpen);
});

const rdbOf = (records: string) =>
  Buffer.from(`REDIS0011\0\x01k\x01v${records}\xff${'\0'.repeat(8)}`, 'latin1');

it.each<[string, () => Buffer]>([
  [
    'checksum is wrong',
    () => Buffer.concat([fileOf('new', 2500).subarray(0, -8), Buffer.from('12345678')]),
  ],
  ['database 17', () => rdbOf('\xfe\x11\0\x01k\x01v')],
  ['"h" is damaged', () => rdbOf('\x10\x01h\x03bad')],
  ['disk is nearly full', () => ((usedBytes = 0.95e9), fileOf('new', 1))],
])('a second full sync halts, and keeps the copy: %s', async (fault, file) => {
  await follow(file());
  await shows(new RegExp(`fault:.*${fault}.*\\s+kiwi_master_data_missing`));
  expect(await ask('REPLICAOF NONE FORCE')).toBe('OK');
  expect([await ask('DBSIZE'), await ask('GET key:1')]).toEqual([10, 'old']);
});
