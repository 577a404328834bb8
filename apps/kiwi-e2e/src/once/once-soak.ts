import type { ReshardProgress } from '@kiwi/sharding';
import { KiwiCluster, secretFlag, waitUntil } from '@kiwi/test-cluster';
import { describeCounts } from '../harness/command-line.ts';
import { operate } from '../shards/machines.ts';
import { Counters } from './counters.ts';
import { startLoadBalancer } from './load-balancer.ts';

const patienceMs = 120_000;

/**
 * Clients count through HAProxy, with and without ONCE, while machines are killed and two shards
 * become one. Resolves with whether the counters with ONCE are exact, and the others are not.
 */
export async function soakOnce(
  { increments, kills }: Readonly<Record<'increments' | 'kills', number>>,
  print: (line: string) => void,
): Promise<boolean> {
  const flags = ['--shards=2', secretFlag, '--checkpoint-log-bytes=1048576'];
  const cluster = await KiwiCluster.start(3, flags);
  let hasPassed = false;
  try {
    const port = await startLoadBalancer(cluster);
    const [once, plain] = [new Counters(port, true), new Counters(port, false)];
    const perKill = Math.ceil(increments / kills);
    for (let kill = 1; kill <= kills; kill++) {
      if (kill === Math.ceil(kills / 2)) await beginResharding(cluster);
      const victim = kill % 2 === 0 ? await cluster.leader(patienceMs) : cluster.node(kill % 3);
      const killAt = once.answered + perKill / 4;
      const load = Promise.all([once.add(perKill), plain.add(perKill)]);
      const phase = (await changeOf(cluster))?.phase ?? 'not begun';
      await waitUntil('the clients count', () => once.answered >= killAt, patienceMs);
      print(`Kill ${kill} after ${once.answered} increments; the resharding is ${phase}`);
      await victim.kill();
      victim.launch();
      await Promise.all([load, victim.ready(patienceMs)]);
    }
    const hasMoved = async () => (await changeOf(cluster))?.left.slots === 0;
    await waitUntil('all slots have moved', hasMoved, patienceMs);
    const [exact, control] = [await once.totals(), await plain.totals()];
    print(`with ONCE: ${describeCounts(exact)}\nwithout: ${describeCounts(control)}`);
    if (control.twice === 0) print('No kill has met a write in flight, so the run proves nothing.');
    const faults = exact.failed + exact.twice + exact.lost + exact.wrongReplies + control.lost;
    return (hasPassed = faults === 0 && control.twice > 0);
  } finally {
    if (hasPassed) await cluster.destroy();
    else print(`The data and the output of all nodes are in ${await cluster.keepFiles()}`);
  }
}

/** The command dies with its node, and the cluster ends the change by itself. */
async function beginResharding(cluster: KiwiCluster): Promise<void> {
  const begun = waitUntil('the resharding has begun', () => changeOf(cluster), patienceMs);
  await Promise.race([begun, operate(cluster.node(0), 'reshard', '1')]);
}

async function changeOf(cluster: KiwiCluster): Promise<ReshardProgress['change']> {
  const response = await fetch(`http://127.0.0.1:${cluster.node(0).port}/cluster/reshard`);
  return ((await response.json()) as ReshardProgress).change;
}
