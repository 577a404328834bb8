// A scenario for as many machines and shards as the simulator can hold.
import assert from 'node:assert/strict';
import { withClient } from '../clients/simulated-client.ts';
import { checkMembersAgree } from '../run/members-agree.ts';
import { checkMovesHaveEnded } from '../run/moves-are-sound.ts';
import { forkStage } from '../run/create-stage.ts';
import { beginCalm } from '../run/calm.ts';
import type { Stage } from '../stage/stage.ts';
import { untilServing } from '../stage/waiting.ts';
import { counters } from '../workloads/data/registers.ts';
import { deepPipelines } from '../workloads/moving/deep-pipelines.ts';
import { reshard } from './resharding-cast.ts';

const keys = Array.from({ length: 2_000 }, (_, i) => `key:${i}`);
const settlingMs = 3_000;
const measuredMs = 2_000;

/**
 * Doubles the processes and then the shards, while clients work. They must get no error during the
 * change. It reports what the idle cluster costs before and afterwards.
 */
export async function doubleShards(stage: Stage, report: (line: string) => void): Promise<void> {
  const { cluster, plan, scheduler } = stage;
  const shards = 2 * plan.shards;
  report(await idleCosts(stage));
  // The seeds cover the rolling restart, which would take most of the time here.
  await Promise.all(cluster.machines.map((machine) => machine.stop()));
  for (const machine of cluster.machines) {
    machine.settings['cluster-shards'] = shards;
    machine.start();
  }
  await untilServing(stage);
  await withClient(stage, 'writer', {}, (client) =>
    client.insist(['MSET', ...keys.flatMap((key) => [key, key])]),
  );
  const endCalm = await beginCalm(stage);
  const workloads = [counters, deepPipelines].map((one) => one.start(forkStage(stage)));
  const startMs = scheduler.now;
  await reshard(stage, shards);
  report(
    `${plan.shards} shards have become ${shards} in ${Math.round(scheduler.now - startMs)} ms`,
  );
  for (const workload of workloads) await workload.stop();
  for (const workload of workloads) await workload.check();
  await withClient(stage, 'reader', {}, async (client) => {
    assert.deepEqual(await client.demand(['MGET', ...keys]), keys);
  });
  endCalm();
  assert.equal(cluster.slots.table.count, shards);
  await checkMembersAgree(stage);
  await checkMovesHaveEnded(stage);
  report(await idleCosts(stage));
}

async function idleCosts({ cluster, network, scheduler }: Stage): Promise<string> {
  await scheduler.sleep(settlingMs);
  const { processes, machines } = cluster;
  const wakeUps = () => processes.map(({ loop }) => loop.wakeUps);
  const before = { ...network.traffic };
  const woken = wakeUps();
  await scheduler.sleep(measuredMs);
  const rate = (count: number) => Math.round((1000 * count) / measuredMs);
  const wakeUpRates = wakeUps().map((count, i) => rate(count - (woken[i] ?? 0)));
  const figures = {
    machines: machines.length,
    shards: cluster.groups,
    processes: processes.length,
    connections: network.openEnds.length / 2,
    messages_per_s: rate(network.traffic.messages - before.messages),
    bytes_per_s: rate(network.traffic.bytes - before.bytes),
    wake_ups_per_s: wakeUpRates.reduce((sum, one) => sum + one),
    wake_ups_per_s_of_busiest: Math.max(...wakeUpRates),
  };
  return Object.entries(figures)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
}
