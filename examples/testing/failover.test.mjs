import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { startCluster } from 'kiwi';

/** Starts a cluster, and connects to one of its followers. */
async function setUp(t) {
  const cluster = await startCluster({ nodes: 3 });
  const leader = await cluster.leader();
  const redis = new Redis(cluster.nodes.find((node) => node !== leader).url);
  t.after(async () => {
    redis.disconnect();
    await cluster.close();
  });
  return { cluster, leader, redis };
}

test('counts each order once while the leader crashes', async (t) => {
  const { cluster, leader, redis } = await setUp(t);
  await redis.set('orders', 0);

  const orders = Array.from({ length: 100 }, () => redis.incr('orders'));
  await cluster.kill(leader);
  await Promise.all(orders);

  assert.equal(await redis.get('orders'), '100');
  assert.notEqual(await cluster.leader(), leader);
  await cluster.restart(leader);
});

test('reads no old value from a node that was cut off', async (t) => {
  const { cluster, leader, redis } = await setUp(t);
  await redis.set('price', 1);

  await cluster.isolate(leader);
  await redis.set('price', 2);
  const stranded = new Redis(leader.url);
  const price = stranded.get('price').finally(() => stranded.disconnect());
  await cluster.reconnect(leader);

  assert.equal(await price, '2');
});
