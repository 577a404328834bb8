import { afterEach, expect, it } from '@jest/globals';
import { newestRedis, OracleServer } from '@kiwi/redis-oracle';
import type { RedisProgram } from '@kiwi/redis-oracle';
import { until } from '@kiwi/redis-server/testing';
import { encodeCommand } from '@kiwi/resp-protocol';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { startFollower } from './testing/follower.ts';
import { PartialRedis } from './testing/partial-redis.ts';

const itWithRedis = needs(it, newestRedis.program);

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function connect({ port }: { readonly port: number }) {
  const client = await RespClient.connect({ port });
  cleanups.push(() => client.close());
  return async (line: string) => plainReply(await client.command(...line.split(' ')));
}

async function startSource(program: RedisProgram) {
  const redis = await OracleServer.start(
    { hz: '100', 'repl-diskless-sync': 'no', 'enable-debug-command': 'yes' },
    program,
  );
  cleanups.push(() => redis.stop());
  return { port: redis.port, source: await connect(redis) };
}

/** Resolves when INFO of a new Kiwi that follows this port matches. */
async function follow(port: number, state: RegExp, section = 'replication') {
  const server = await startFollower();
  cleanups.push(() => server.stop());
  const kiwi = await connect(server);
  await kiwi(`REPLICAOF 127.0.0.1 ${port}`);
  await until(async () => state.test(String(await kiwi(`INFO ${section}`))));
  return kiwi;
}

/** Resolves as `follow`, for a server that sends these records. */
async function followFile(header: string, records: string, state: RegExp) {
  const bytes = Buffer.from(`${records} ff 0000000000000000`.replaceAll(' ', ''), 'hex');
  const file = Buffer.concat([Buffer.from(header), bytes]);
  const redis = await PartialRedis.start(file, file.length);
  cleanups.push(() => redis.stop());
  return follow(redis.port, state);
}

itWithRedis('the offset of a command that failed is never acknowledged', async () => {
  const { port, source } = await startSource(newestRedis);
  const kiwi = await follow(port, /status:up/);
  await source('MSET s v d v');
  await until(async () => (await source('WAIT 1 100')) === 1);
  await source('DEBUG REPLICATE DEL d');
  const replies = await Promise.all(['RENAME d e', 'SET s w', 'WAIT 1 300'].map(source));
  expect(replies.at(-1)).toBe(0);
  await until(async () => /fault:its RENAME of the key "d"/.test(String(await kiwi('INFO'))));
  expect(await kiwi('SLAVEOF no one')).toEqual({ line: expect.stringContaining('RENAME') });
  expect(await kiwi('REPLICAOF none force')).toBe('OK');
  expect(await kiwi('GETDEL s')).toBe('v');
});

itWithRedis('an array halts the link by its name', async () => {
  const { port, source } = await startSource(newestRedis);
  await source('ARSET a 0 x');
  await follow(
    port,
    /fault:it has an array in the key "a", which Kiwi lacks .*\s+kiwi_master_data/,
  );
  expect(await source('INFO stats')).toContain('sync_full:1');
});

itWithRedis(
  'the cluster can follow without the types that it lacks, and names their keys',
  async () => {
    const { port, source } = await startSource(newestRedis);
    for (const line of ['ARSET a 0 x', 'VADD v VALUES 1 1 e', 'MSET s 1 t 2']) await source(line);
    const kiwi = await follow(port, /data_missing:1/);
    await kiwi('CONFIG SET kiwi-skip-unsupported yes');
    await kiwi(`REPLICAOF 127.0.0.1 ${port}`);
    const shows = (text: RegExp) =>
      until(async () => text.test(String(await kiwi('INFO replication'))));
    await shows(/status:up.*left_out_keys:2\r/s);
    const restore = `EVAL redis.call('RESTORE',KEYS[2],0,redis.call('DUMP',KEYS[1]),'REPLACE') 2 v t`;
    for (const line of ['ARSET a 1 y', 'EXPIRE a 900', 'RENAME a s', restore, 'SET v 3 XX']) {
      await source(line);
    }
    await shows(/status:up.*left_out:an array in the key "s", a vector set in the key "t"\r/s);
    expect(await kiwi('ARGET s 0')).toEqual({
      line: "ERR unknown command 'ARGET': Kiwi lacks arrays",
    });
    expect(await kiwi('REPLICAOF NO ONE')).toBe('OK');
    expect(await kiwi('MGET a s t v')).toEqual([null, null, null, '3']);
  },
);

it('a type of a newer server halts the link', async () => {
  const kiwi = await followFile('REDIS0018', '28 0161', /kiwi_master_data_missing:1/);
  expect(await kiwi('INFO')).toMatch(
    /fault:its data cannot be read: .* "a" of the unknown type 40/,
  );
});

it('the compact hashes and new writes of Redis 8.10 are no fault', async () => {
  const bytesOf = (hex: string) => Buffer.from(hex.replaceAll(' ', ''), 'hex').toString('latin1');
  // A template with the field n, and the key h with its value 1.
  const file = `REDIS0015${bytesOf('f2 00 01 016e  20 0168 00 0131  ff 0000000000000000')}`;
  const withoutChecksum = bytesOf('1f 01 01 016e 0135 0f00 0000000000000000');
  const stream = [
    ['RESTORE', 'i', '0', withoutChecksum, 'REPLACE'],
    ...['HINCRBY h n 1', 'HINCRBY i n 1', 'RPUSH l 1 2 3', 'LMOVEM l m LEFT LEFT COUNT 2 OBO'],
    ...['ZADD z 1 a', 'ZMOVE z y MIN', 'MOVE l 1 REPLACE'],
  ].map((call) => encodeCommand(typeof call === 'string' ? call.split(' ') : call));
  const replicated = Buffer.concat(stream).toString('latin1');
  const redis = await PartialRedis.start(Buffer.from(file, 'latin1'), file.length, replicated);
  cleanups.push(() => redis.stop());
  const kiwi = await follow(redis.port, /db1:keys=1/, 'keyspace');
  await kiwi('REPLICAOF none force');
  const reads = ['HGET h n', 'HGET i n', 'LRANGE m 0 -1', 'ZSCORE y a', 'SELECT 1', 'LPOP l'];
  expect(await Promise.all(reads.map(kiwi))).toEqual(['2', '6', ['2', '1'], '1', 'OK', '3']);
  const call = ['RESTORE', 'j', '0', withoutChecksum].join(' ');
  expect(await kiwi(call)).toEqual({ line: expect.stringContaining('checksum') });
});

it('a newer command that Kiwi lacks halts the link, with advice', async () => {
  const file = Buffer.from(`REDIS0017\xff${'\0'.repeat(8)}`, 'latin1');
  const call = encodeCommand('SADDEX s EX 9 MEMBERS 1 a'.split(' ')).toString();
  const redis = await PartialRedis.start(file, file.length, call);
  cleanups.push(() => redis.stop());
  const kiwi = await follow(redis.port, /fault:/);
  expect(await kiwi('INFO')).toMatch(
    /fault:it sent the command "SADDEX", .*use a hash with HEXPIRE/,
  );
});

it('data of a module without a key are no fault', async () => {
  const records = 'f7 8145e25238df912c00 0202 00  00 016b 0176';
  const kiwi = await followFile('REDIS0011', records, /status:up/);
  expect(await kiwi('GET k')).toBe('v');
});

needs(it, 'valkey-server-9.1')('field deadlines of Valkey are no fault', async () => {
  const { port, source } = await startSource({ program: 'valkey-server-9.1', release: '7.2.4' });
  await source('HSETEX h EX 9000 FIELDS 1 a 1');
  const kiwi = await follow(port, /status:up/);
  expect(await kiwi('HPEXPIRETIME h FIELDS 1 a')).toEqual(
    await source('HPEXPIRETIME h FIELDS 1 a'),
  );
});
