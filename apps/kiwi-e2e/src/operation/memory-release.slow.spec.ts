import { afterEach, expect, it } from '@jest/globals';
import { ask, KiwiCluster, sleep, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { needsThat } from '@kiwi/test-needs';

/** Each burst leaves more than twice as much if nothing gives it back. */
const slackBytes = 50e6;
const onLinux = needsThat(it, process.platform === 'linux', 'Linux');

let cluster: KiwiCluster;
afterEach(() => cluster.destroy());

async function overheadBytes(node: KiwiProcess): Promise<number> {
  const info = String(await ask(node, 'INFO', 'memory'));
  const field = (name: string) => Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(info)?.[1]);
  return field('used_memory_rss') - field('used_memory');
}

/** Returns a function that waits until all members have about the overhead of their start. */
async function start(members: number): Promise<() => Promise<unknown>> {
  cluster = await KiwiCluster.start(members);
  const overheads = () => Promise.all(cluster.nodes.map(overheadBytes));
  const bytesMax = Math.max(...(await overheads())) + slackBytes;
  let last: number[] = [];
  const isReleased = async () => {
    // Light traffic goes on.
    await ask(cluster.node(0), 'INCR', 'visits');
    await sleep(500);
    last = await overheads();
    return last.every((bytes) => bytes < bytesMax);
  };
  return () => waitUntil(() => `${last.join(', ')} are below ${bytesMax}`, isReleased);
}

async function burst(pipelines: number, length: number, commandOf: (key: string) => string[]) {
  await withClient(await cluster.leader(), async (client) => {
    for (let i = 0; i < pipelines; i++) {
      await client.pipeline(Array.from({ length }, (_, j) => commandOf(`key:${i}:${j}`)));
    }
  });
  expect(await ask(cluster.node(0), 'DBSIZE')).toBe(pipelines * length);
}

onLinux('returns memory to the system after a burst of small hashes', async () => {
  const released = await start(1);
  const fields = Array.from({ length: 10 }, (_, i) => [`field${i}`, 'x'.repeat(20)]).flat();
  await burst(5, 50_000, (key) => ['HSET', key, ...fields]);
  await released();
});

onLinux('returns the memory of large values on all members after FLUSHALL', async () => {
  const released = await start(3);
  const value = 'x'.repeat(100_000);
  await burst(12, 100, (key) => ['SET', key, value]);
  expect(await ask(cluster.node(0), 'FLUSHALL')).toBe('OK');
  await released();
});
