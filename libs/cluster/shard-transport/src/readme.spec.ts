import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { realClock, realRandomness } from '@kiwi/kernel';
import { ShardTransport } from './index.ts';

it('runs the example of the README', async () => {
  const transportOf = (shard: number) =>
    new ShardTransport({
      clock: realClock,
      random: realRandomness,
      connect: ({ host, port }) => connect(port, host),
      identity: () => ({ clusterId: 'c', shardCount: 2, shard, secrets: ['a secret'] }),
      secureContext: () => null,
      onSession: (stream) => stream.end(),
      onCall: (method, argument) => `shard ${shard} got ${method} ${String(argument)}`,
      onFailure: () => undefined,
    });
  const [first, second] = [transportOf(0), transportOf(1)];
  const server = createServer((socket) => second.attach(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const address = { host: '127.0.0.1', port, shard: 1, isLocal: true };
  const answer = await first.call(address, 'greet', 7, 30_000);
  first.stop();
  server.close();
  expect(answer).toBe('shard 1 got greet 7');
});
