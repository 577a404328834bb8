import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { foundingOwnership } from '@kiwi/sharding';
import type { SessionRouter } from './routing/session-router.ts';
import type { ShardNetwork } from './shard-network.ts';
import type { ShardSessions } from './shard-sessions.ts';
import { MemoryShards } from './testing/memory-shards.ts';

let shards: MemoryShards;
let routing: ShardSessions;
/** They are connected to the processes of the shards 0 and 1. */
let listener: RespClient;
let writer: RespClient;
let key: string;

/** The process of shard 0 learns this number, and shard 1 goes on with its slots. */
function learnCount(count: number): void {
  const network = shards.server(0).redis.context.shards as ShardNetwork;
  const epoch = network.table.epochOf(0) + 1;
  network.learn(0, { ...foundingOwnership({ index: 0, count: 2 }, []), epoch, count });
  routing.tableChanged();
}

const proxiesOfSecond = () =>
  (shards.server(1).redis.context.shards?.routing as ShardSessions).sessions.length;
/** As in a real resharding, the shard has no slots while the number changes. */
const emptySecond = () =>
  Object.assign(shards.server(1).redis.context.coordinator.stateMachine.slots, { slots: [] });
const next = async () => plainReply(await listener.receive());

beforeEach(async () => {
  shards = await MemoryShards.start(2);
  routing = shards.server(0).redis.context.shards?.routing as ShardSessions;
  listener = await shards.server(0).connect();
  writer = await shards.server(1).connect();
  key = shards.keyOf(1);
  learnCount(1);
});

afterEach(async () => {
  await Promise.all([listener.close(), writer.close()]);
  await shards.stop();
});

it('a monitor hears a shard that has come into use', async () => {
  await listener.command('MONITOR');
  learnCount(2);
  await until(() => routing.areListenersAttached);
  await writer.command('SET', key, 'value');
  expect(await next()).toContain(`"${key}" "value"`);
});

it('a subscriber is not attached while the new shard does not answer', async () => {
  emptySecond();
  await listener.command('SUBSCRIBE', 'news');
  shards.unreachable.add(1);
  learnCount(2);
  expect(routing.areListenersAttached).toBe(false);
  shards.unreachable.clear();
  await until(() => routing.areListenersAttached);
  expect(plainReply(await writer.command('PUBLISH', 'news', 'text'))).toBe(1);
  expect(await next()).toEqual(['message', 'news', 'text']);
});

it.each([
  ['comes into use', 1, 2],
  ['leaves', 2, 1],
])('a subscriber is disconnected if a shard %s with slots', async (_, before, after) => {
  learnCount(before);
  await listener.command('SUBSCRIBE', 'news');
  learnCount(after);
  await listener.closed;
  expect(shards.server(0).redis.context.statistics.subscribersDisconnected).toBe(1);
});

it('a subscriber that has gone holds no change up', async () => {
  await listener.command('SUBSCRIBE', 'news');
  shards.unreachable.add(1);
  learnCount(2);
  await listener.close();
  await until(() => routing.areListenersAttached);
});

it('a subscriber lets go of a shard that is out of use', async () => {
  learnCount(2);
  await listener.command('SUBSCRIBE', 'news');
  expect(proxiesOfSecond()).toBe(1);
  emptySecond();
  learnCount(1);
  await until(() => proxiesOfSecond() === 0);
  const { channels } = [...shards.server(0).redis.context.sessions][0]
    ?.destination as SessionRouter;
  expect(channels.needsProxy(1)).toBe(false);
});

it('a cache is invalidated when its process learns of a shard late, and once it hears it', async () => {
  await listener.command('HELLO', '3');
  await listener.command('CLIENT', 'TRACKING', 'ON', 'BCAST');
  learnCount(2);
  expect(await next()).toEqual(['invalidate', null]);
  await until(() => routing.areListenersAttached);
  expect(await next()).toEqual(['invalidate', null]);
  await writer.command('SET', key, 'value');
  expect(await next()).toEqual(['invalidate', [key]]);
});
