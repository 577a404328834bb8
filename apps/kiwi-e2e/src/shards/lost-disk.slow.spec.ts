import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { ask, KiwiCluster, secretFlag, waitUntil } from '@kiwi/test-cluster';
import { keyOfShard } from '../harness/slot-leaders.ts';
import { launchMachine, operate } from './machines.ts';

it('a machine that has lost its disk, and with it the list of machines, is rebuilt', async () => {
  const flags = ['--shards=2', secretFlag, '--enable-debug-command=yes'];
  const cluster = await KiwiCluster.start(2, flags);
  const first = cluster.node(0);
  const areSpread = async () => !/ -$/m.test(await operate(first, 'members'));
  await waitUntil('each founder leads a shard', areSpread);
  const third = await launchMachine(cluster, 3, [...flags, '--cluster-join=']);
  await waitUntil('it is added', () => operate(first, 'add', `127.0.0.1:${third.port}`));
  await third.ready();
  for (const shard of [0, 1]) await ask(third, 'SET', keyOfShard(shard, 2, 'key'), 'v');

  await third.kill();
  await rm(join(cluster.directory, 'node-3'), { recursive: true });
  third.launch();
  for (const shard of [0, 1]) {
    const digestOf = ({ port }: { port: number }) => ask({ port: port + shard }, 'DEBUG', 'DIGEST');
    const expected = await digestOf(first);
    await waitUntil(
      () => third.output,
      async () => (await digestOf(third)) === expected,
    );
  }
  expect(third.output.match(/recovery_started/g)).toHaveLength(2);
  await third.kill();
  await cluster.destroy();
});
