import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { KiwiCluster, secretFlag, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { Connections } from './connections.ts';
import { keyOfShard } from '../harness/slot-leaders.ts';
import { launchMachine, operate } from './machines.ts';

const flags = [
  '--shards=2',
  secretFlag,
  '--cluster-replicas=1',
  '--server-request-timeout-ms=20000',
];
const [counter = '', queue = '', stream = ''] = ['counter', 'queue', 'stream'].map((name) =>
  keyOfShard(0, 2, name),
);
/** It pauses several times. */
const slowIncrement = "local n = redis.call('INCR', KEYS[1]) for i = 1, 3e7 do end return n";
const connections = new Connections();
let cluster: KiwiCluster;
let first: KiwiProcess;
let second: KiwiProcess;

beforeAll(async () => {
  cluster = await KiwiCluster.start(1, flags);
  first = cluster.node(0);
  second = await launchMachine(cluster, 2, [...flags, `--cluster-join=127.0.0.1:${first.port}`]);
  await second.ready();
});
afterAll(async () => {
  await connections.closeAll();
  await second.kill();
  await cluster.destroy();
});

it('kiwi doctor and a dry run say that the machines are unevenly loaded', async () => {
  await expect(operate(second, 'doctor')).rejects.toThrow('Run "kiwi rebalance"');
  expect(await operate(second, 'rebalance', '--dry-run')).toBe(
    'Shard 0: from machine 1 to machine 2\n',
  );
});

it('connections keep their state while their shard leaves and returns', async () => {
  const open = (shard = 0) => connections.open(first.port + shard);
  const client = await open();
  const watcher = await open();
  const waiters = [await open(0), await open(1)];
  const readers = [await open(0), await open(1)];
  const subscribe = async () => {
    const subscriber = await open();
    await subscriber('SUBSCRIBE', 'news');
    return subscriber;
  };
  const across = async (move: () => Promise<unknown>, count: number) => {
    await watcher('WATCH', counter);
    const popped = waiters.map((waiter) => waiter('BLPOP', queue, '0'));
    const read = readers.map((reader) => reader('XREAD', 'BLOCK', '0', 'STREAMS', stream, '$'));
    const allWait = async () => /blocked_clients:4/.test(String(await client('INFO', 'clients')));
    await waitUntil('the clients of both processes wait', allWait);
    const former = await subscribe();
    await move();
    // Nobody has delivered to it between the two members, so it has to learn of that.
    await expect(former.receive()).rejects.toThrow('closed');
    const subscriber = await subscribe();
    await client('XADD', stream, `${count}-0`, 'f', 'v');
    const entries = [[stream, [[`${count}-0`, ['f', 'v']]]]];
    expect(await Promise.all(read)).toEqual([entries, entries]);
    expect(await client('EVAL', slowIncrement, '1', counter)).toBe(count);
    expect(await watcher.pipeline(['MULTI'], ['INCR', counter], ['EXEC'])).toEqual([
      'OK',
      'QUEUED',
      null,
    ]);
    await client('RPUSH', queue, 'job', 'job');
    expect(await Promise.all(popped)).toEqual([
      [queue, 'job'],
      [queue, 'job'],
    ]);
    await client('EVAL', "redis.call('PUBLISH', 'news', ARGV[1])", '1', counter, `${count}`);
    expect(await subscriber.receive()).toEqual(['message', 'news', `${count}`]);
  };

  await across(async () => {
    await operate(first, 'rebalance');
    await waitUntil('the data is deleted', () => first.output.includes('shard_data_deleted'));
    expect(readdirSync(join(cluster.directory, 'shard-0'))).toEqual(['member-1001']);
  }, 1);
  await across(async () => {
    // The shard has no other voter, so the command does not return before it has moved.
    expect(await operate(first, 'remove', '2')).toContain('Machine 2 was removed');
    expect(await second.stop()).toBe(0);
  }, 2);
});

it('the last machine cannot be removed', async () => {
  await expect(operate(first, 'remove', '1')).rejects.toThrow('add one first');
});

it('a shard that has returned survives kill -9', async () => {
  await first.kill();
  await first.start();
  expect(await (await connections.open(first.port + 1))('GET', counter)).toBe('2');
  expect(await operate(first, 'status')).toMatch(/Shard 0, slots 0-8191.*\n.*\n1001 /);
});
