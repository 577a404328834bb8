import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import { ask, KiwiCluster, runProgram, secretFlag, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { allDrivers } from '../clients/drivers.ts';
import { expectJsonAndBloom } from '../clients/json-and-bloom.ts';
import { firstUpdate } from '../console/first-update.ts';
import { Connections } from './connections.ts';
import { keyOfShard } from '../harness/slot-leaders.ts';
import { layoutOf } from './machines.ts';

const keys = [0, 1, 2].map((shard) => keyOfShard(shard, 3, 'key'));
const itWithCli = needs(it, 'redis-cli');
const connections = new Connections();
let cluster: KiwiCluster;

/** Waits until all running machines name the same leaders, on this many machines. */
function leadersOn(machines: number): Promise<(number | null)[]> {
  const agreed = async () => {
    const layouts = await Promise.all(cluster.nodes.filter(({ running }) => running).map(layoutOf));
    const [leaders = [], ...others] = layouts.map(({ shards }) =>
      shards.map(({ leader }) => leader),
    );
    return (
      new Set(leaders).size === machines &&
      others.every((one) => `${one}` === `${leaders}`) &&
      leaders
    );
  };
  return waitUntil(`${machines} machines lead`, agreed);
}

beforeAll(async () => {
  // A busy machine must not cause an election between two questions.
  const calm = ['--cluster-election-timeout-min-ms=3000', '--cluster-election-timeout-max-ms=4000'];
  cluster = await KiwiCluster.start(3, [
    '--shards=3',
    secretFlag,
    '--server-mode=redirect',
    ...calm,
  ]);
});
afterAll(async () => {
  await connections.closeAll();
  await cluster.destroy();
});

it('each machine leads one shard, and CLUSTER SLOTS and MOVED name it', async () => {
  const ports = (await leadersOn(3)).map((id, shard) => cluster.node(Number(id) - 1).port + shard);
  const slots = (await ask(cluster.node(0), 'CLUSTER', 'SLOTS')) as [number, number, unknown[]][];
  expect(slots.map(([first, last, leader]) => [first, last, leader[1]])).toEqual([
    [0, 5460, ports[0]],
    [5461, 10921, ports[1]],
    [10922, 16383, ports[2]],
  ]);
  const key = keys[2] as string;
  expect(await ask(cluster.node(0), 'GET', key)).toEqual({
    line: `MOVED ${keySlot(key)} 127.0.0.1:${ports[2]}`,
  });
});

it.each(allDrivers.filter(({ isCluster }) => isCluster))(
  '$name uses all shards',
  async (driver) => {
    const client = await driver.connect([cluster.node(1).port]);
    for (const key of keys) {
      await client.call('SET', key, driver.name);
      expect(await client.call('GET', key)).toBe(driver.name);
    }
    await client.close();
  },
);

it('DBSIZE counts one shard, as cluster clients expect, unless the connection forwards', async () => {
  const client = await connections.open(cluster.node(0).port);
  expect(
    await client.pipeline(
      ['DBSIZE'],
      ['CLUSTER', 'FORWARD'],
      ['DBSIZE'],
      ...keys.map((key) => ['EXISTS', key]),
    ),
  ).toEqual([1, 'OK', 3, 1, 1, 1]);
});

it('the console of any port covers all shards', async () => {
  const port = cluster.node(1).port + 2;
  const response = await fetch(`http://127.0.0.1:${port}/console/commands`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ commands: [['DBSIZE'], ...keys.map((key) => ['TYPE', key])] }),
  });
  expect(await response.json()).toEqual({ replies: [3, 'string', 'string', 'string'] });
  const processes = [1, 2, 3].map((machine) => ({ machine, contact: 'answers' }));
  const shards = keys.map((_, index) => ({ index, condition: 'led', processes }));
  await waitUntil('all processes report', async () =>
    expect(await firstUpdate(port)).toMatchObject({ shards }),
  );
});

itWithCli('redis-cli finds the cluster consistent', async () => {
  const { output } = await runProgram('redis-cli', [
    '--cluster',
    'check',
    `127.0.0.1:${cluster.node(0).port}`,
  ]);
  expect(output).toMatch(/3 keys in 3 masters[^]*All nodes agree[^]*All 16384 slots covered/);
});

it.each([2, 3] as const)(
  'node-redis has its JSON and Bloom APIs on all shards over RESP%d',
  async (RESP) => {
    const route = { port: cluster.node(1).port, RESP, isCluster: true };
    for (const key of keys) await expectJsonAndBloom(route, key);
  },
);

it('a machine that returns leads a shard again', async () => {
  await cluster.node(2).kill();
  expect(await leadersOn(2)).not.toContain(3);
  cluster.node(2).launch();
  expect(await leadersOn(3)).toContain(3);
});
