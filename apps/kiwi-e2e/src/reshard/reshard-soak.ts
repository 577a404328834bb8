import { plainReply } from '@kiwi/resp-protocol/testing';
import type { ReshardChange, ReshardProgress } from '@kiwi/sharding';
import { KiwiCluster, secretFlag, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import type { QueueKind } from '../queues/queue-kind.ts';
import { pinnedDatabase } from '../queues/queue-soak.ts';
import { operate } from '../shards/machines.ts';
import { Loads, patienceMs } from './loads.ts';
import type { Pusher } from './pushers.ts';

export interface ReshardSoakOptions {
  /** The numbers of shards, one after the other. The cluster begins without shards. */
  readonly shards: readonly number[];
  /** How many machines are killed during each change. */
  readonly kills: number;
  /** Keys that only rest, so that a change lasts long enough for its kills. */
  readonly keys: number;
  readonly pushers: readonly Pusher[];
  readonly queues: readonly QueueKind[];
}

type Print = (line: string) => void;

/**
 * Three machines change their number of shards while clients of all kinds work, and machines are
 * killed. Resolves with whether no client has found a fault.
 */
export async function soakResharding(options: ReshardSoakOptions, print: Print): Promise<boolean> {
  const cluster = await KiwiCluster.prepared(3, [
    `--shards=${Math.max(...options.shards)}`,
    secretFlag,
    // Otherwise a restart would replay many scripts of the queues.
    '--checkpoint-log-bytes=262144',
  ]);
  const loads = new Loads(cluster, options.pushers);
  // An exit cannot wait, but each of these calls sends its signals at once.
  const killAll = (): void => void [cluster.kill(), loads.stop()];
  process.once('exit', killAll);
  let hasPassed = false;
  try {
    await launchWithoutShards(cluster);
    await inPages(cluster, options.keys, (keys) => [
      'MSET',
      ...keys.flatMap((k) => [k, valueOf(k)]),
    ]);
    await operate(cluster.node(0), 'pin', String(pinnedDatabase));
    await loads.start();
    for (const node of cluster.nodes) await loads.restart(node, 'stop');
    await loads.startQueues(options.queues);
    for (const shards of options.shards) await change(cluster, loads, shards, options.kills, print);
    const areClientsRight = await loads.finish(print);
    await loads.stop();
    if (options.shards.at(-1) === 1) {
      for (const node of cluster.nodes) await node.stop();
      await launchWithoutShards(cluster);
    }
    const wrong = await wrongRestingKeys(cluster, options.keys);
    print(`resting keys: all=${options.keys} wrong=${wrong}`);
    hasPassed = areClientsRight && wrong === 0;
    return hasPassed;
  } finally {
    await loads.stop();
    if (hasPassed) await cluster.destroy();
    else print(`The data and the output of all programs are in ${await cluster.keepFiles()}`);
    process.off('exit', killAll);
  }
}

async function launchWithoutShards({ nodes }: KiwiCluster): Promise<void> {
  for (const node of nodes) node.launch(['--shards=1']);
  const isReady = async ({ port }: KiwiProcess) =>
    (await fetch(`http://127.0.0.1:${port}/readyz`, { method: 'HEAD' })).ok;
  await Promise.all(
    nodes.map((node) =>
      waitUntil(
        () => `it is ready\n${node.output}`,
        () => isReady(node),
        patienceMs,
      ),
    ),
  );
}

/** The command runs only until the first kill, so the cluster must end the change by itself. */
async function change(cluster: KiwiCluster, loads: Loads, to: number, kills: number, print: Print) {
  const { nodes } = cluster;
  const until = (what: string, holds: (change: ReshardChange) => boolean) => {
    let last: ReshardChange | null = null;
    const check = async () => {
      const response = await fetch(`http://127.0.0.1:${cluster.node(0).port}/cluster/reshard`);
      last = ((await response.json()) as ReshardProgress).change;
      return last?.to === to && holds(last) && last;
    };
    return waitUntil(() => `${what}: ${JSON.stringify(last)}`, check, 3 * patienceMs);
  };
  const command = operate(cluster.node(0), 'reshard', String(to), '--allow-pause');
  command.catch(() => undefined);
  const begun = until('the change has begun', () => true);
  await Promise.race([begun, command]);
  for (let kill = 1; kill <= kills; kill++) {
    // Each kill comes at a random point of its part of the change.
    const share = ((kill - 1 + Math.random()) / kills) * 0.8;
    const { phase, moved } = await until(
      'slots move',
      (one) => one.moved.slots >= share * (one.moved.slots + one.left.slots),
    );
    const random = cluster.node(Math.floor(Math.random() * nodes.length));
    // The leader of shard 0 conducts the change.
    const victim = kill % 2 === 1 ? await cluster.leader(patienceMs) : random;
    print(`To ${to}: node ${nodes.indexOf(victim) + 1} dies, ${phase}, after ${moved.slots} slots`);
    await loads.restart(victim, 'kill');
  }
  const { from, moved } = await until('the change is done', ({ phase }) => phase === 'done');
  print(`${from} to ${to} shards: ${moved.slots} slots and ${moved.keys} keys have moved`);
  await loads.working();
}

const valueOf = (key: string): string => key.padEnd(100, '.');

/** Sends one command for each page of the resting keys. The keys of a page share their slot. */
function inPages(cluster: KiwiCluster, count: number, commandOf: (keys: string[]) => string[]) {
  const pageSize = 10;
  const pages = Array.from({ length: count / pageSize }, (_, page) =>
    Array.from({ length: pageSize }, (__, i) => `rest:{${page}}:${i}`),
  );
  return withClient(cluster.node(0), (client) =>
    Promise.all(
      pages.map(async (keys) => ({
        keys,
        reply: plainReply(await client.command(...commandOf(keys))),
      })),
    ),
  );
}

async function wrongRestingKeys(cluster: KiwiCluster, count: number): Promise<number> {
  const pages = await inPages(cluster, count, (keys) => ['MGET', ...keys]);
  return pages.flatMap(({ keys, reply }) =>
    keys.filter((key, i) => (reply as unknown[])[i] !== valueOf(key)),
  ).length;
}
