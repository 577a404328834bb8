import assert from 'node:assert/strict';
import { cp, mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ask, KiwiCluster, serverProgram } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { buildPreviousRelease } from '../../releases/previous-build.ts';
import { operate, outputOfKiwi, preparedMachine } from '../../shards/machines.ts';
import type { Site } from './site.ts';

/** The leader loses its disk, and then a follower returns from an old snapshot of its own. */
export async function replaceDisks(site: Site): Promise<void> {
  const { cluster } = site;
  const folderOf = (node: KiwiProcess) =>
    join(cluster.directory, `node-${1 + cluster.nodes.indexOf(node)}`);
  const snapshot = join(cluster.directory, 'snapshot');
  await site.start(cluster.nodes);
  const leader = await cluster.leader();
  const [client, follower] = (await cluster.followers()) as [KiwiProcess, KiwiProcess];
  await follower.kill();
  await cp(folderOf(follower), snapshot, { recursive: true });
  await site.start([follower]);

  for (const node of [leader, follower]) {
    await site.withClientsAt(client, async () => {
      await node.kill();
      await rm(folderOf(node), { recursive: true });
      if (node === follower) await rename(snapshot, folderOf(node));
      await site.start([node]);
    });
    await site.untilHealthy();
    assert.deepEqual(await balancesAt(node), await balancesAt(client));
  }
}

export async function switchOverAndBack(site: Site): Promise<void> {
  const { cluster, setup } = site;
  const first = cluster.node(0);
  await site.start(cluster.nodes);
  const flags = [`--shards=${setup.shards}`, '--standby', `--cluster-join=127.0.0.1:${first.port}`];
  const standby = await preparedMachine(cluster, 4, flags);
  try {
    await site.start([standby]);
    await site.withClientsAt(first, async () => {
      for (const voters of ['4', '1,2,3']) await operate(first, 'switchover', voters);
    });
  } finally {
    await standby.kill();
  }
}

export async function reshardAndBack(site: Site): Promise<void> {
  const first = site.cluster.node(0);
  await site.start(site.cluster.nodes);
  for (const shards of [1, site.setup.shards]) {
    await site.withClientsAt(first, () => operate(first, 'reshard', String(shards)));
  }
  await site.untilHealthy();
}

/** The backup is verified under load, and its restore then serves the applications. */
export async function verifyAndRestore(site: Site): Promise<void> {
  const { cluster, backup, setup } = site;
  const first = cluster.node(0);
  await site.start(cluster.nodes);
  await site.withClientsAt(first, async () => {
    await operate(first, 'backup');
    assert.match(await outputOfKiwi('verify', backup), /Verified \d/);
  });
  const balances = await balancesAt(first);
  await operate(first, 'backup');
  await cluster.kill();

  const restored = await KiwiCluster.prepared(1, [`--shards=${setup.shards}`]);
  const node = restored.node(0);
  try {
    await outputOfKiwi('restore', backup, `--data-dir=${restored.directory}`);
    // The restored node begins a backup of its own.
    await rm(backup, { recursive: true });
    await mkdir(backup);
    await site.start([node]);
    assert.deepEqual(await balancesAt(node), balances);
    await site.withClientsAt(node, () => operate(node, 'backup'));
  } finally {
    await restored.destroy();
  }
}

export async function upgradeWithRollback(site: Site): Promise<void> {
  const [first, ...rest] = site.cluster.nodes as [KiwiProcess, KiwiProcess, KiwiProcess];
  const previous = buildPreviousRelease();
  for (const node of site.cluster.nodes) node.program = previous;
  await site.start(site.cluster.nodes);

  for (const program of [serverProgram, previous, serverProgram]) {
    const flags = program === previous ? [] : ['--cluster-finalize-upgrades=manual'];
    const restart = async (nodes: readonly KiwiProcess[]): Promise<void> => {
      for (const node of nodes) {
        assert.equal(await node.stop(), 0);
        node.program = program;
        await site.start([node], ...flags);
      }
    };
    await site.withClientsAt(first, () => restart(rest));
    await site.withClientsAt(rest[0], () => restart([first]));
  }
  await site.withClientsAt(first, () => operate(first, 'upgrade', '--finalize'));
  await site.withClientsAt(first, () => operate(first, 'backup'));
  await site.untilHealthy();
}

/** The accounts that the lock pattern has left behind. */
async function balancesAt(node: KiwiProcess): Promise<object> {
  const keys = (await ask(node, 'KEYS', 'pattern:*balance')) as string[];
  assert.notDeepEqual(keys, []);
  const balances: Record<string, unknown> = {};
  for (const key of keys) balances[key] = await ask(node, 'GET', key);
  return balances;
}
