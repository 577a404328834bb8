import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { RdbFileWriter } from '@kiwi/rdb';
import { openSocket } from '@kiwi/redis-client';
import { OracleServer } from '@kiwi/redis-oracle';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { followerWith } from './testing/follower.ts';
import { PartialRedis } from './testing/partial-redis.ts';

const describeWithRedis = needs(describe, 'redis-server-7.2');

let kiwi: MemoryServer;
let client: RespClient;
const ask = async (...args: string[]) => plainReply(await client.command(...args));
const info = async () => String(await ask('INFO', 'replication'));
let takeovers: unknown[];
const logger: Logger = {
  ...silentLogger,
  info: (event, fields) => void (event === 'takeover' && takeovers.push(fields)),
};
beforeEach(async () => {
  takeovers = [];
  const followerFor = followerWith(openSocket);
  kiwi = await MemoryServer.start({
    followerFor: (context) => followerFor({ ...context, logger }),
  });
  client = await kiwi.connect();
});
afterEach(async () => {
  await client.close();
  await kiwi.stop();
});

it('takes an address or NO ONE, and nothing else', async () => {
  expect(await ask('REPLICAOF', 'no', 'one')).toBe('OK');
  expect(await ask('REPLICAOF', 'host', 'port')).toEqual({ line: 'ERR Invalid master port' });
  expect(await ask('SLAVEOF', 'host', '65536')).toEqual({ line: 'ERR Invalid master port' });
  expect(await ask('REPLICAOF', '127.0.0.1', '7379')).toEqual({
    line: 'ERR A cluster cannot follow itself: this is the address of one of its members',
  });
  expect(await ask('ROLE')).toEqual(['master', expect.any(Number), []]);
});

it('ends the waits of commands that would write', async () => {
  const waiting = await kiwi.connect();
  const popped = waiting.command('BLPOP', 'list', '0');
  await until(() => kiwi.redis.context.coordinator.waiting.size === 1);
  expect(await ask('REPLICAOF', '127.0.0.1', '1')).toBe('OK');
  expect(plainReply(await popped)).toEqual({ line: expect.stringMatching(/^READONLY /) });
  expect(await ask('EVAL', "return redis.call('SET', 'k', 'v')", '0')).toEqual({
    line: expect.stringMatching(/^READONLY /),
  });
  await waiting.close();
});

it('drops a feed at the end of its TTL while the Redis is silent', async () => {
  await ask('REPLICAOF', '127.0.0.1', '1');
  expect(await ask('FEED', 'CREATE', 'f', 'TTL', '1')).toBe('OK');
  await until(() => kiwi.redis.context.keyspace.feeds.list.length === 0);
});

it('never shows a part of the data', async () => {
  const writer = new RdbFileWriter();
  for (let i = 0; i < 5000; i++) writer.key(0, `key:${i}`, 'value', null);
  const file = Buffer.concat([writer.take(), writer.end()]);
  const redis = await PartialRedis.start(file, file.length - 1000);
  await ask('SET', 'own', 'data');
  await ask('REPLICAOF', '127.0.0.1', String(redis.port));
  await until(async () => /^kiwi_loaded_keys:[1-9]/m.test(await info()));
  expect(await info()).toMatch(/^master_link_status:down\r$/m);
  expect(await info()).toMatch(/^master_sync_in_progress:1\r$/m);
  expect(await ask('GET', 'key:1')).toEqual({
    line: 'LOADING Redis is loading the dataset in memory',
  });
  redis.stop();
  expect(await ask('REPLICAOF', 'NO', 'ONE')).toEqual({
    line: expect.stringMatching(/^ERR Kiwi lacks data .*full sync is incomplete.*NONE FORCE/),
  });
  expect(await ask('REPLICAOF', 'NONE', 'FORCE')).toBe('OK');
  expect(await ask('DBSIZE')).toBe(0);
});

it('says that the link waits while the cluster is full', async () => {
  const { memory, node } = kiwi.redis.context.coordinator;
  const writer = new RdbFileWriter();
  for (let i = 0; i < 5000; i++) writer.key(0, `key:${i}`, 'value', null);
  const file = Buffer.concat([writer.take(), writer.end()]);
  const redis = await PartialRedis.start(file, file.length - 1000);
  await ask('REPLICAOF', '127.0.0.1', String(redis.port));
  await until(async () => /^kiwi_loaded_keys:[1-9]/m.test(await info()));
  memory.setFullDisk(node.toString());
  await until(async () => /^kiwi_master_link_fault:.*waits for room/m.test(await info()));
  memory.setFullDisk(null);
  await until(async () => !(await info()).includes('kiwi_master_link_fault'));
  redis.stop();
});

it.each([true, false])('refuses a takeover while the link waits (forced: %s)', async (isForced) => {
  const { memory, node, stateMachine } = kiwi.redis.context.coordinator;
  const writer = new RdbFileWriter();
  const file = Buffer.concat([writer.take(), writer.end()]);
  const redis = await PartialRedis.start(file, file.length);
  await ask('REPLICAOF', '127.0.0.1', String(redis.port));
  await until(() => stateMachine.followed.state?.data === 'complete');
  const offset = stateMachine.followed.state?.offset;
  memory.setFullDisk(node.toString());
  await until(async () => (await info()).includes('kiwi_master_data_missing:1'));
  expect(await ask('REPLICAOF', 'NO', 'ONE')).toEqual({
    line: expect.stringMatching(/^ERR Kiwi lacks data .*waits for room.*NONE FORCE/),
  });
  if (!isForced) memory.setFullDisk(null);
  await until(() => isForced || memory.refusal === null);
  expect(await ask('REPLICAOF', ...(isForced ? ['NONE', 'FORCE'] : ['NO', 'ONE']))).toBe('OK');
  expect(takeovers).toMatchObject([{ port: redis.port, offset, isForced }]);
  redis.stop();
});

it('names a fault in one line of INFO', async () => {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.end('-ERR this is not TLS\r\n');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await ask('CONFIG', 'SET', 'tls-replication', 'yes');
  await ask('REPLICAOF', '127.0.0.1', String(port));
  // Releases of OpenSSL check the version and the length of a record in different orders.
  const fault = /^kiwi_master_link_fault:.*(wrong version number|packet length too long)/m;
  await until(async () => fault.test(await info()));
  expect((await info()).split('\r\n').filter((line) => !/^\w+:.*$|^# |^$/.test(line))).toEqual([]);
  server.close();
});

describeWithRedis('with a Redis', () => {
  let redis: OracleServer;
  let source: RespClient;
  beforeAll(async () => {
    redis = await OracleServer.start({
      requirepass: 'secret',
      databases: '20',
      'repl-diskless-sync-delay': '0',
    });
    source = await RespClient.connect({ port: redis.port });
    await source.command('AUTH', 'secret');
  });
  afterAll(async () => {
    await source.close();
    await redis.stop();
  });

  it.each([
    ['turns cluster discovery off', null, 'no'],
    ['leaves cluster discovery to an operator who has chosen', 'yes', 'yes'],
  ])('%s', async (_, chosen, expected) => {
    const name = 'kiwi-cluster-discovery';
    if (chosen !== null) await ask('CONFIG', 'SET', name, chosen);
    await ask('CONFIG', 'SET', 'masterauth', 'secret');
    await ask('REPLICAOF', '127.0.0.1', String(redis.port));
    await until(async () => /^master_link_status:up/m.test(await info()));
    expect(await ask('REPLICAOF', 'NO', 'ONE')).toBe('OK');
    expect(await ask('CONFIG', 'GET', name)).toEqual([name, expected]);
  });

  it('says what is missing, and continues once it is there', async () => {
    await ask('REPLICAOF', '127.0.0.1', String(redis.port));
    await until(async () => /fault:it needs a password: set masterauth/.test(await info()));
    await ask('CONFIG', 'SET', 'masterauth', 'secret');
    await until(async () => /^master_link_status:up/m.test(await info()));
    await source.pipeline([
      ['SELECT', '17'],
      ['SET', 'k', 'v'],
      ['SELECT', '0'],
    ]);
    await until(async () => /fault:it uses database 17, and Kiwi has 16/.test(await info()));
    expect(await ask('ROLE')).toEqual([
      ...['slave', '127.0.0.1', redis.port, 'connect', expect.any(Number)],
    ]);
  });
});
