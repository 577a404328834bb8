import { MemoryServer } from '@kiwi/redis-server/testing';
import { expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from './testing/memory-shards.ts';

it('serves a client that was waiting for the users when its member was replaced', async () => {
  const machine = await MemoryShards.start(1);
  const { redis } = machine.server(0);
  const { shards, pendingConnections } = redis.context;
  const users = shards?.users as { areKnown: boolean };
  users.areKnown = false;
  const isWaiting = new Promise((resolve) => (pendingConnections.hold = resolve));
  const client = await machine.server(0).connect();
  await isWaiting;

  const successor = await MemoryServer.start({ shards });
  redis.handOver(successor.redis);
  users.areKnown = true;

  expect(plainReply(await client.command('PING'))).toBe('PONG');
  expect(successor.redis.context.sessions.size).toBe(1);
  expect(redis.context.sessions.size).toBe(0);
  await client.close();
  await Promise.all([successor.stop(), machine.stop()]);
});
