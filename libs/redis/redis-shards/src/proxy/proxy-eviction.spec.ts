import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { SlowSocket, until } from '@kiwi/redis-server/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

let shards: MemoryShards;
/** A client of shard 1. The slow ones are connected to shard 0. */
let other: RespClient;
const connect = (...lines: string[]) => new SlowSocket(shards.server(0).redis, ...lines);

beforeEach(async () => {
  shards = await MemoryShards.start(2);
  other = await shards.server(1).connect();
});

afterEach(async () => {
  await other.close();
  await shards.stop();
});

it('a client loses its connection with its evicted proxy, unless it is exempt', async () => {
  const key = shards.keyOf(1);
  // These streams take any amount at once, so the reply must be long enough to be measured.
  await other.command('SETRANGE', key, '17000000', 'x');
  await other.command('CONFIG', 'SET', 'maxmemory-clients', '1mb');
  const evicted = connect(`GET ${key}`);
  await until(() => evicted.destroyed);
  const exempt = connect('CLIENT NO-EVICT ON', `GET ${key}`).accept();
  await until(() => exempt.received.length > 17_000_000);
  expect(exempt.destroyed).toBe(false);
});

it('a transaction for a full shard is aborted with the cause', async () => {
  await other.command('CONFIG', 'SET', 'maxmemory', '1');
  const key = shards.keyOf(1);
  const client = await shards.server(0).connect();
  const run = async (...args: string[]) => String(await client.raw(args));
  await run('MULTI');
  expect(await run('SET', key, '1')).toBe('+QUEUED\r\n');
  expect(await run('EXEC')).toMatch(/^-EXECABORT .* because of: OOM command not allowed/);
  expect(await run('EXISTS', key)).toBe(':0\r\n');
  await client.close();
});

it('the messages of another shard are held once for all slow subscribers', async () => {
  const subscribers = Array.from({ length: 10 }, () => connect('SUBSCRIBE c').accept(1));
  await until(() => subscribers.every(({ received }) => received !== ''));
  for (let i = 0; i < 100; i++) await other.command('PUBLISH', 'c', String(i).padEnd(50_000));
  const { sessions, coordinator } = shards.server(0).redis.context;
  await until(() => [...sessions].every(({ outputBufferBytes }) => outputBufferBytes > 5e6));
  expect(coordinator.memory.limitOutput().bytes).toBeLessThan(16e6);
});
