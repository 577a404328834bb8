import { describe, expect, it } from '@jest/globals';
import { memberView, MemoryServer } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

/** Returns the reply to the last command. */
async function ask(server: MemoryServer, ...commands: string[]): Promise<unknown> {
  const client = await server.connect();
  const replies = await client.pipeline(commands.map((command) => command.split(' ')));
  await client.close();
  return replies.map(plainReply).at(-1);
}

describe('the subscribers that PUBSUB reports', () => {
  it('are none after READONLY, which a cluster client sends to its replicas', async () => {
    const members = [memberView('1'), memberView('2')];
    const server = await MemoryServer.start({ view: { clustered: true, members } });
    const subscriber = await server.connect();
    await subscriber.command('SUBSCRIBE', 'x');
    expect(await ask(server, 'READONLY', 'PUBSUB NUMSUB x')).toEqual(['x', 0]);
    expect(await ask(server, 'READONLY', 'READWRITE', 'PUBSUB NUMSUB x')).toEqual(['x', 1]);
    await subscriber.close();
    await server.stop();
  });

  it('are none after READONLY in a cluster that has shrunk to one shard and one port', async () => {
    const members = [memberView('1'), memberView('2')];
    const shards = await MemoryShards.start(1, { view: { clustered: true, members } });
    const server = shards.server(0);
    Object.assign(server.redis.context.shards?.map ?? {}, { machines: [{ id: 1 }] });
    const subscriber = await server.connect();
    await subscriber.command('SUBSCRIBE', 'x');
    expect(await ask(server, 'READONLY', 'PUBSUB NUMSUB x')).toEqual(['x', 0]);
    expect(await ask(server, 'PUBSUB NUMSUB x')).toEqual(['x', 1]);
    await subscriber.close();
    await shards.stop();
  });

  it('are those of its own slots at each master, and all for a plain client', async () => {
    const shards = await MemoryShards.start(2, { settings: { mode: 'redirect' } });
    const first = shards.keyOf(0);
    const second = shards.keyOf(1);
    const subscriber = await shards.server(0).connect();
    await subscriber.command('SUBSCRIBE', first);
    await subscriber.command('SUBSCRIBE', second);
    await subscriber.command('PSUBSCRIBE', 'p*');
    const askBoth = (...commands: string[]) =>
      Promise.all([0, 1].map((shard) => ask(shards.server(shard), ...commands)));
    expect(await askBoth('PUBSUB CHANNELS')).toEqual([[first], [second]]);
    expect(await askBoth('PUBSUB NUMPAT')).toEqual([1, 0]);
    expect(await askBoth(`PUBLISH ${first} m`)).toEqual([1, 1]);
    expect(await askBoth('CLUSTER FORWARD', 'PUBSUB NUMPAT')).toEqual([1, 1]);
    await subscriber.close();
    await shards.stop();
  });
});
