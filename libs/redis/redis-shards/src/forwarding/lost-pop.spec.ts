import { connect } from 'node:net';
import { expect, it } from '@jest/globals';
import { until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

it('a forwarded job goes back if its reply arrives before the news that its worker has left', async () => {
  const shards = await MemoryShards.start(2);
  const key = shards.keyOf(1);
  const other = await shards.server(1).connect();
  const worker = connect({ port: shards.server(0).port }).on('error', () => undefined);
  try {
    worker.write(`BRPOP ${key} 0\r\n`);
    await until(() => shards.coordinator(1).stateMachine.waiters.size === 1);
    const stream = shards.streams[1];
    // The shard has asked whether the worker's process lives before it hands the job over.
    shards.server(1).redis.context.keyspace.addKeyObserver({
      keyChanged: () => void (worker.destroyed || stream?.hold(true)),
    });
    await other.command('RPUSH', key, 'job');
    expect(plainReply(await other.command('LLEN', key))).toBe(0);
    worker.destroy();
    stream?.hold(false);
    expect(plainReply(await other.command('BRPOP', key, '2'))).toEqual([key, 'job']);
  } finally {
    worker.destroy();
    await other.close();
    await shards.stop();
  }
});
