import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, runProgram, secretFlag, sleep, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { Cluster } from 'ioredis';
import { createCluster } from 'redis';
import { buildGo, buildMsMax, sourceOf } from '../harness/builds.ts';
import { pythonOf } from '../harness/programs.ts';
import { layoutOf } from './machines.ts';

const total = 10_000;
/** The slot of this tag goes from shard 1 to shard 0. */
const tag = '{a}';
let cluster: KiwiCluster;

afterAll(() => cluster?.destroy());

/** Repeats each pipeline of 100 pushes, with the same tokens, until none of them has an error. */
async function pushAll(send: (numbers: string[]) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < total; await sleep(100)) {
    const numbers = Array.from({ length: 100 }, (_, i) => String(first + i));
    first += await send(numbers).then(
      () => numbers.length,
      () => 0,
    );
  }
}

async function withIoredis(ports: readonly number[]): Promise<void> {
  const nodes = ports.map((port) => ({ host: '127.0.0.1', port }));
  // It would resend the redirected commands of a pipeline one by one, and retry each at any node.
  const options = { keyPrefix: 'app:', maxRedirections: 0 };
  const client = new Cluster(nodes, options).on('error', () => undefined);
  const key = `${tag}ioredis`;
  await pushAll(async (numbers) => {
    const pipeline = client.pipeline();
    for (const number of numbers) pipeline.eval('ONCE', 1, key, `i${number}`, 'RPUSH', key, number);
    const [error] = (await pipeline.exec())?.find(([failure]) => failure !== null) ?? [];
    if (error === undefined) return;
    client.refreshSlotsCache();
    throw error;
  });
  client.disconnect();
  const usual = new Cluster(nodes, { keyPrefix: 'app:' }).on('error', () => undefined);
  for (let attempt = 0; attempt < 2; attempt++)
    await usual.multi().eval('ONCE', 1, key, 'i').rpush(key, total).exec();
  usual.disconnect();
}

async function withNodeRedis(ports: readonly number[]): Promise<void> {
  const rootNodes = ports.map((port) => ({ url: `redis://127.0.0.1:${port}` }));
  const client = createCluster({ rootNodes, keyPrefix: 'app:' }).on('error', () => undefined);
  await client.connect();
  const key = `${tag}node-redis`;
  const once = (...words: string[]) => ({ keys: [key], arguments: words });
  await pushAll((numbers) => {
    const pipeline = client.multi();
    for (const number of numbers) pipeline.eval('ONCE', once(`n${number}`, 'RPUSH', key, number));
    return pipeline.execAsPipeline();
  });
  for (let attempt = 0; attempt < 2; attempt++)
    await client.multi().eval('ONCE', once('n')).rPush(key, String(total)).exec();
  client.destroy();
}

async function run(program: string, args: readonly string[]): Promise<void> {
  const { code, output } = await runProgram(program, args, { timeoutMs: 300_000 });
  if (code !== 0) throw new Error(output);
}

needs(
  describe,
  'go',
  'rq',
)('pipelines of four cluster clients', () => {
  let go: string;

  beforeAll(async () => {
    cluster = await KiwiCluster.start(3, ['--shards=2', secretFlag]);
    go = await buildGo('client-programs/once', cluster.directory);
  }, buildMsMax);

  it('keep their order through a killed leader and a resharding', async () => {
    const ports = cluster.nodes.map(({ port }) => port);
    const lists = ['ioredis', 'node-redis', 'redis-py', 'go-redis'].map(
      (name) => `app:${tag}${name}`,
    );
    const pushing = Promise.all([
      withIoredis(ports),
      withNodeRedis(ports),
      run(pythonOf('rq'), [
        sourceOf('client-programs/once.py'),
        lists[2] as string,
        ...ports.map(String),
      ]),
      run(go, [lists[3] as string, ...ports.map(String)]),
    ]);
    const lengths = () => Promise.all(lists.map((list) => ask(cluster.node(0), 'LLEN', list)));
    const reach = (length: number) =>
      waitUntil(`each list has ${length}`, async () =>
        (await lengths()).every((one) => Number(one) >= length),
      );
    await reach(500);
    const leader = cluster.node(((await layoutOf(cluster.node(0))).shards[1]?.leader ?? 1) - 1);
    await leader.kill();
    await leader.start();
    await reach(1_000);
    // The tokens make the slot heavy, perhaps only after the change has been planned.
    const body = JSON.stringify({ shards: 1, force: true, allow_pause: true });
    const url = `http://127.0.0.1:${cluster.node(0).port}/cluster/reshard`;
    const headers = { 'content-type': 'application/json' };
    expect(await (await fetch(url, { method: 'POST', headers, body })).text()).toContain('started');
    // The emptied shard is retired only after two minutes, when the clients have long ended.
    await waitUntil('all slots have moved', async () => {
      const { change } = (await (await fetch(url)).json()) as { change: { phase: string } };
      return ['retiring', 'done'].includes(change.phase);
    });
    await pushing;
    const expected = Array.from({ length: total + 1 }, (_, i) => String(i));
    for (const list of lists) {
      const found = (await ask(cluster.node(0), 'LRANGE', list, '0', '-1')) as string[];
      const at = expected.findIndex((number, i) => found[i] !== number);
      expect([list, found.length, at < 0 ? [] : found.slice(at, at + 9)]).toEqual([
        list,
        total + 1,
        [],
      ]);
    }
  });
});
