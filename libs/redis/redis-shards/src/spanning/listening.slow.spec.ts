import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { pause, realClock } from '@kiwi/kernel';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

let shards: MemoryShards;
let listener: RespClient;
let writer: RespClient;

beforeEach(async () => {
  shards = await MemoryShards.start(2);
  listener = await shards.server(0).connect();
  writer = await shards.server(1).connect();
  shards.unreachable.add(1);
});

afterEach(async () => {
  await Promise.all([listener.close(), writer.close()]);
  await shards.stop();
});

const disconnections = () => shards.server(0).redis.context.statistics.subscribersDisconnected;

it('SUBSCRIBE waits for a shard that stalls for seconds, and stays connected', async () => {
  shards.requestTimeoutMs = 20_000;
  const confirmation = listener.command('SUBSCRIBE', 'news');
  await pause(realClock, 2_300);
  shards.unreachable.clear();
  expect(plainReply(await confirmation)).toEqual(['subscribe', 'news', 1]);
  expect(plainReply(await writer.command('PUBLISH', 'news', 'text'))).toBe(1);
  expect(plainReply(await listener.receive())).toEqual(['message', 'news', 'text']);
  expect(disconnections()).toBe(0);
});

it('a subscriber is disconnected if a shard does not answer within a request', async () => {
  listener.send('SUBSCRIBE', 'news');
  await listener.closed;
  expect(disconnections()).toBe(1);
});

it('messages that wait for the confirmation count against the output limit', async () => {
  shards.requestTimeoutMs = 60_000;
  const { settings } = shards.server(0);
  const pubsub = { hardBytes: 10_000, softBytes: 0, softS: 0 };
  settings.outputLimits = { ...settings.outputLimits, pubsub };
  const channel = shards.keyOf(0);
  const publisher = await shards.server(0).connect();
  const publish = async (bytes: number) =>
    plainReply(await publisher.command('PUBLISH', channel, 'x'.repeat(bytes)));
  listener.send('SUBSCRIBE', channel);
  while ((await publish(6000)) === 0) await pause(realClock, 1);
  await publish(6000);
  await listener.closed;
  await publisher.close();
  // The limit has closed it, not the end of the wait.
  expect(disconnections()).toBe(0);
});
