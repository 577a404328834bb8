import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { ask, KiwiCluster, waitUntil } from '@kiwi/test-cluster';

let cluster: KiwiCluster;
afterEach(() => cluster.destroy());

async function start(...flags: string[]) {
  cluster = await KiwiCluster.start(1, ['--io-threads=3', ...flags]);
  return cluster.node(0);
}

it('reports its threads, and obeys maxclients and CLIENT KILL', async () => {
  const node = await start('--maxclients=3');
  expect(await ask(node, 'CONFIG', 'GET', 'io-threads')).toEqual(['io-threads', '3']);
  const admin = await RespClient.connect(node);
  const info = async () => String(plainReply(await admin.command('INFO')));
  expect(await info()).toContain('io_threads_active:1');
  await waitUntil('only one client is left', async () => /clients:1\r/.test(await info()));
  const others = [await RespClient.connect(node), await RespClient.connect(node)];
  for (const other of others) expect(plainReply(await other.command('PING'))).toBe('PONG');
  const refused = await RespClient.connect(node);
  expect(await refused.command('PING')).toMatchObject({
    line: expect.stringMatching(/max number/),
  });
  expect(plainReply(await admin.command('CLIENT', 'KILL', 'TYPE', 'normal'))).toBe(2);
  for (const other of others) await expect(other.command('PING')).rejects.toThrow();
  await Promise.all([admin.close(), refused.close()]);
});

it('disconnects a subscriber that does not read, and serves the others', async () => {
  const node = await start();
  await ask(node, 'CONFIG', 'SET', 'client-output-buffer-limit', 'pubsub 2mb 0 0');
  const stalled = connect(node.port, '127.0.0.1').on('error', () => undefined);
  stalled.write(encodeCommand(['SUBSCRIBE', 'news']));
  await once(stalled, 'readable');
  const publish = () => ask(node, 'PUBLISH', 'news', 'x'.repeat(500_000));
  await waitUntil('it is disconnected', async () => (await publish()) === 0);
  stalled.destroy();
});

it('loses no job to workers that leave, and stops gracefully', async () => {
  const node = await start();
  const producer = await RespClient.connect(node);
  for (let job = 1; job <= 50; job++) {
    const worker = connect(node.port, '127.0.0.1');
    worker.write(encodeCommand(['BLPOP', 'leaving', '0']));
    const isBlocked = async () => /blocked_clients:1/.test(String(await ask(node, 'INFO')));
    await waitUntil('the worker waits', isBlocked);
    await once(worker.destroy(), 'close');
    await producer.command('RPUSH', 'leaving', 'job');
    await waitUntil('the job stays', async () => (await ask(node, 'LLEN', 'leaving')) === 1);
    await producer.command('DEL', 'leaving');
  }
  const replies = await producer.pipeline(Array.from({ length: 1_000 }, () => ['INCR', 'n']));
  expect(replies.map(plainReply).at(-1)).toBe(1_000);
  await node.stop();
  await expect(producer.command('PING')).rejects.toThrow();
  expect(node.output).toContain('node_stopped');
});
