import { cp, mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { ask, KiwiCluster, secretFlag, sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { inSoak } from '@kiwi/test-needs';
import { IncrementLoad } from '../membership/increment-load.ts';
import { operate } from '../shards/machines.ts';
import { expectOnlyCopyIsAwaited, loseDirectory, untilAllVote } from './lost-directory.ts';

let cluster: KiwiCluster;
afterEach(() => cluster.destroy());

it('waits for the only copy of a write, and then rebuilds the emptied member', async () => {
  cluster = await KiwiCluster.start(3);
  await expectOnlyCopyIsAwaited(cluster);
});

it('serves nothing from two members without their volumes, and all once those are back', async () => {
  cluster = await KiwiCluster.start(3, ['--server-request-timeout-ms=500']);
  const [, second, third] = cluster.nodes as [KiwiProcess, KiwiProcess, KiwiProcess];
  await waitUntil('a write', async () => (await ask(second, 'SET', 'invoice', '100')) === 'OK');
  await cluster.kill();
  const volumes = ['node-2', 'node-3'].map((name) => join(cluster.directory, name));
  for (const volume of volumes) {
    await rename(volume, `${volume}.unmounted`);
    await mkdir(volume);
  }
  const waits = [second, third].map((node) => {
    node.launch();
    const before = node.output.length;
    const advice = /waiting_for_founders.*waits for 1\b.*begin with fewer/;
    return waitUntil(
      () => node.output,
      () => advice.test(node.output.slice(before)),
    );
  });
  await Promise.all(waits);
  // An election would have ended by then.
  await sleep(2_500);
  expect(await second.status()).toMatchObject({ leader_id: null, commit_index: 0 });
  await cluster.kill();
  for (const volume of volumes) {
    await rm(volume, { recursive: true });
    await rename(`${volume}.unmounted`, volume);
  }
  await cluster.launch();
  await waitUntil('the data are back', async () => (await ask(third, 'GET', 'invoice')) === '100');
});

it.each([1, 2])(
  'loses nothing when each member loses its directory in turn, with %i shards',
  async (shards) => {
    // Short logs make some rebuilds a full sync.
    const small = ['--checkpoint-log-bytes=256kb', '--checkpoint-trailing-bytes=0'];
    cluster = await KiwiCluster.start(3, [`--shards=${shards}`, secretFlag, ...small]);
    const loads: IncrementLoad[] = [];
    // With two shards, each has one of these keys.
    const loadAt = ({ port }: KiwiProcess) =>
      ['a', 'b'].map((tag) => new IncrementLoad(port, `{${tag}}${loads.length}-${port}`).start());
    for (let round = inSoak(20, 1); round > 0; round--) {
      for (const victim of cluster.nodes) {
        const running = cluster.nodes.flatMap(loadAt);
        loads.push(...running);
        await waitUntil('all clients write', () => running.every((one) => one.acknowledged > 20));
        await loseDirectory(cluster, victim);
        victim.launch();
        await untilAllVote(cluster);
        await Promise.all(running.map((load) => load.stop()));
      }
    }
    for (const node of cluster.nodes) {
      for (const { key, acknowledged, unknown, failures } of loads) {
        const count = Number(await ask(node, 'GET', key));
        expect(count).toBeGreaterThanOrEqual(acknowledged);
        // A connection that breaks leaves the outcome of one command open.
        expect(count).toBeLessThanOrEqual(acknowledged + unknown + failures.length);
      }
    }
  },
  1_800_000,
);

it('rebuilds a member that starts from an old copy, and says why', async () => {
  cluster = await KiwiCluster.start(3);
  const [victim] = (await cluster.followers()) as [KiwiProcess];
  const directory = join(cluster.directory, `node-${cluster.nodes.indexOf(victim) + 1}`);
  await victim.kill();
  await cp(directory, `${directory}.copy`, { recursive: true });
  await victim.start();
  await ask(victim, 'SET', 'key', 'value');
  await waitUntil('the leader knows that the member has the write', async () => {
    const leader = await cluster.leader();
    const { commit_index: index } = await leader.status();
    const response = await fetch(`http://127.0.0.1:${leader.port}/cluster/members`);
    const members = (await response.json()) as { is_self: boolean; match_index: number }[];
    return members.every((one) => one.is_self || one.match_index >= index);
  });
  await loseDirectory(cluster, victim);
  await cp(`${directory}.copy`, directory, { recursive: true });
  victim.launch();
  await waitUntil(
    () => victim.output,
    () => victim.output.includes('recovery_finished'),
  );
  await untilAllVote(cluster);
  expect(victim.output).toMatch(/recovery_started.*old_copy.*damaged-/);
  expect(await ask(victim, 'GET', 'key')).toBe('value');
});

it('gives its shards back to an emptied machine whose settings name only one', async () => {
  cluster = await KiwiCluster.start(3, ['--shards=2', secretFlag]);
  const first = cluster.node(0);
  const victim = cluster.node(2);
  await ask(first, 'MSET', '{a}', '1', '{b}', '2');
  await loseDirectory(cluster, victim);
  victim.launch(['--shards=1']);
  const hasRejoined = async () => (await operate(victim, 'members')).includes('SHARDS');
  await waitUntil(() => victim.output, hasRejoined);
  expect(victim.output).toContain('rejoining_with_shards');
  const readiness = async () => (await fetch(`http://127.0.0.1:${victim.port}/readyz`)).text();
  await waitUntil(
    () => victim.output,
    async () => (await ask(victim, 'GET', '{a}')) === '1',
  );
  expect(await readiness()).toContain('cluster.shards is too low');
});
