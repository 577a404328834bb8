import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { needs } from '@kiwi/test-needs';
import { ask } from '../harness/ask.ts';
import { KiwiCluster } from '../harness/kiwi-cluster.ts';
import { FollowTest } from './follow-test.ts';

const itWithRedis = needs(it, 'redis-server-7.2');

let cluster: KiwiCluster;
let redis: OracleServer;

beforeEach(async () => {
  const options = { 'enable-debug-command': 'yes', 'repl-diskless-sync-delay': '0' };
  [cluster, redis] = await Promise.all([
    KiwiCluster.start(3, ['--enable-debug-command=yes']),
    OracleServer.start(options),
  ]);
}, 60_000);
afterEach(() => Promise.all([cluster.destroy(), redis.stop()]));

itWithRedis(
  'a cluster follows a busy Redis through a lost connection and a lost leader with one full copy',
  async () => {
    const test = new FollowTest(cluster, redis, { kills: 1, writesPerSecond: 1000, seed: 5 });
    expect(await test.run()).toMatchObject({ divergent: 0, fullSyncs: 1 });

    const [first, second] = [cluster.node(1), cluster.node(2)];
    expect(await ask(first, 'SET', 'k', 'v')).toMatchObject({
      line: expect.stringMatching(/^READONLY/),
    });
    expect(await ask(first, 'REPLICAOF', 'NO', 'ONE')).toBe('OK');
    expect(await ask(second, 'SET', 'k', 'v')).toBe('OK');
  },
  120_000,
);
