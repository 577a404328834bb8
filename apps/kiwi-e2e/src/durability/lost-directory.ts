import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ask, runKiwi, waitUntil } from '@kiwi/test-cluster';
import type { KiwiCluster, KiwiProcess } from '@kiwi/test-cluster';

/** Kills a node, and takes its data directory away. */
export async function loseDirectory(cluster: KiwiCluster, node: KiwiProcess): Promise<void> {
  await node.kill();
  const directory = join(cluster.directory, `node-${cluster.nodes.indexOf(node) + 1}`);
  await rm(directory, { recursive: true, maxRetries: 10 });
}

/** Waits until every process is ready, and knows all nodes as voters that count. */
export async function untilAllVote({ nodes }: KiwiCluster): Promise<void> {
  const isWhole = async (port: number) => {
    const response = await fetch(`http://127.0.0.1:${port}/cluster/status`);
    const { members, rebuild } = (await response.json()) as {
      members: { role: string; is_rebuilding?: boolean }[];
      rebuild?: unknown;
    };
    const voters = members.filter((one) => one.role === 'voter' && one.is_rebuilding !== true);
    return rebuild === undefined && voters.length === nodes.length;
  };
  for (const node of nodes) await node.ready();
  const ports = nodes.flatMap((node) => node.ports);
  const output = () => `all nodes vote\n${nodes.map((node) => node.output).join('\n')}`;
  await waitUntil(output, async () => !(await Promise.all(ports.map(isWhole))).includes(false));
}

/** The checks of the soak's workloads allow keys with this prefix. */
const key = 'barrier:only-copy';

const directly = {
  kill: (node: KiwiProcess): Promise<unknown> => node.kill(),
  launch: (node: KiwiProcess): void => node.launch(),
};

/**
 * One member misses a write and another loses it. They must wait for the third.
 * @param control ends and starts the nodes
 */
export async function expectOnlyCopyIsAwaited(
  cluster: KiwiCluster,
  control = directly,
): Promise<void> {
  const keeper = cluster.node(0);
  const loser = cluster.node(1);
  const absent = cluster.node(2);
  await control.kill(absent);
  const write = async () => (await ask(keeper, 'SET', key, 'kept')) === 'OK';
  await waitUntil('two members acknowledge a write', write);
  await Promise.all([control.kill(keeper), control.kill(loser)]);
  await loseDirectory(cluster, loser);
  for (const node of [loser, absent]) control.launch(node);
  let output = '';
  const namesKeeper = async () => {
    ({ output } = await runKiwi('doctor', `--address=127.0.0.1:${absent.port}`));
    return output.includes('Start member 1. The others are then rebuilt.');
  };
  await waitUntil(() => output, namesKeeper);
  assert.equal((await absent.status()).leader_id, null);
  control.launch(keeper);
  await untilAllVote(cluster);
  for (const node of cluster.nodes) assert.equal(await ask(node, 'GET', key), 'kept');
}
