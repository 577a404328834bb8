import { afterEach, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { defaultSettings, RedisServer } from '@kiwi/redis-server';
import type { NodeView } from '@kiwi/redis-server';
import { MemoryCluster } from '@kiwi/coordinator/testing';
import type { MemoryNode } from '@kiwi/coordinator/testing';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { ShardStream, StreamListener } from '@kiwi/sharding';
import { fenceArguments } from '@kiwi/state-machine';
import { proxyRequest } from './proxy-protocol.ts';
import { ProxySession } from './proxy-session.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

const ignore = () => undefined;

/** A proxy on this node that watches the key `k`. */
async function watchingProxy({ coordinator, keyspace }: MemoryNode) {
  const node = { isMember: true, members: [], leader: null } as unknown as NodeView;
  const settings = { ...defaultSettings };
  const { context } = new RedisServer({
    coordinator,
    keyspace,
    node,
    settings,
    logger: silentLogger,
  });
  let listener: StreamListener | null = null;
  const client = { received: '' };
  const stream: ShardStream = {
    pause: ignore,
    resume: ignore,
    requestEnd: ignore,
    end: ignore,
    abort: ignore,
    unsentBytes: 0,
    linkId: 1,
    probe: ignore,
    whenRead: ignore,
    listen: (next) => (listener = next),
    write: (bytes) => (client.received += String(bytes)),
  };
  const session = new ProxySession(context, stream, ignore);
  const send = (...args: string[]) => listener?.data(encodeCommand(args));
  const fence = coordinator.fences.fenceOf(session);
  send('WATCH', 'k');
  await cluster.until(() => watches().every((count) => count === 1));
  const exec = (value: string): void => {
    send(proxyRequest.begin);
    send('SET', 'k', value);
    send(proxyRequest.ticket, 'sender', '1', '1', '0', '0');
    send('EXEC');
  };
  return { client, session, fence, exec };
}

const watches = () =>
  cluster.nodes.map(({ coordinator }) => coordinator.stateMachine.watches.list().length);

it.each([3, 1_500_000])('a forwarded EXEC of %d bytes runs under its watch', async (bytes) => {
  cluster = await MemoryCluster.start(3);
  const { client, exec } = await watchingProxy(await cluster.follower());
  exec('v'.repeat(bytes));
  await cluster.until(() => watches().every((count) => count === 0));
  await cluster.sleep(20);
  expect(client.received).toContain('*1\r\n+OK\r\n');
});

it.each([3, 1_500_000])(
  'an EXEC of %d bytes that a fence withdraws leaves no watch',
  async (bytes) => {
    cluster = await MemoryCluster.start(3);
    const leader = await cluster.leader();
    const lost = await cluster.follower();
    const { session, fence, exec } = await watchingProxy(lost);
    cluster.isolate(lost);
    exec('v'.repeat(bytes));
    await cluster.sleep(20);
    session.abort();
    const { stateMachine } = leader.coordinator;
    await cluster.client(leader).submitted(stateMachine.fence, ...fenceArguments(fence));
    cluster.heal();
    expect(await cluster.client(lost).run('SET', 'other', '1')).toBe('+OK\r\n');
    await cluster.sleep(500);
    expect(await cluster.client(leader).run('EXISTS', 'k')).toBe(':0\r\n');
    expect(watches()).toEqual([0, 0, 0]);
  },
);
