import { allShards } from '@kiwi/sharding';
import { receiptsKeptMs } from '@kiwi/state-machine';
import type { Cluster } from '../../machines/cluster.ts';
import { operateWeakened } from '../../operator/operator.ts';
import { phaseOf, Resharder } from '../../operator/resharding.ts';
import type { Stage } from '../../stage/stage.ts';
import { nextStep } from '../../stage/waiting.ts';
import type { Fault } from '../fault.ts';
import { hold } from '../processes/crashes-and-pauses.ts';
import { addBallast } from './ballast.ts';

const attended = new WeakSet<Cluster>();

/** An operator changes the number of shards, and sometimes stops or replaces the change. */
export const resharding: Fault = {
  name: 'resharding',
  suits: ({ resharding }) => resharding !== null,
  isMandatory: true,
  isUnnoticed: true,

  async prepare(stage) {
    const { plan, random, scheduler } = stage;
    const troubleFromMs = scheduler.now + plan.quietMs;
    // Clients have commands in flight when the next move begins.
    const share = random.pick([0.02, 0.1]);
    stage.cluster.slots.onStep(() => random.chance(share) && scheduler.after(0, stage.stir));
    await addBallast(stage);
    if (plan.shards < shardsMaxOf(stage)) await setProcesses(stage, () => shardsMaxOf(stage));
    if (plan.quietMs < receiptsKeptMs) return;
    // Only such a long run lets the other faults meet the retirement of shards.
    const resharder = new Resharder(stage);
    if (plan.shards === 1) await resharder.start(shardsMaxOf(stage));
    await resharder.untilMoved();
    const startMs = troubleFromMs + random.between(0, plan.troubleMs / 2) - receiptsKeptMs;
    await scheduler.sleep(Math.max(0, startMs - scheduler.now));
    await resharder.start(random.integer(1, stage.cluster.slots.table.count - 1));
  },

  async inflict(stage) {
    if (attended.has(stage.cluster)) return;
    attended.add(stage.cluster);
    await reshard(stage);
    attended.delete(stage.cluster);
  },

  subside: (stage) => new Resharder(stage).untilMoved(),

  async end(stage) {
    if (stage.random.chance(0.85)) await suspendUntilRetirement(stage);
    await new Resharder(stage).untilOver();
    if (stage.random.chance(0.5)) await lowerProcesses(stage);
  },
};

async function reshard(stage: Stage): Promise<void> {
  const { cluster, plan, random, scheduler, faults } = stage;
  const resharder = new Resharder(stage);
  if (phaseOf(stage) === 'retiring' && plan.quietMs > 0) return;
  const hasShrunk = cluster.slots.retiringFromMs < Infinity && phaseOf(stage) === 'none';
  if (hasShrunk && faults.calmFromMs === Infinity && random.chance(0.3))
    return lowerProcesses(stage);
  const drawCount = (): number => {
    const present = allShards(cluster.groups).filter((one) => cluster.slots.table.hasSlots(one));
    const counts = allShards(shardsMaxOf(stage)).map((shard) => shard + 1);
    const larger = counts.filter((count) => count > present.length);
    const other = counts.filter((count) => count !== present.length);
    return random.pick(random.pick([larger.length > 0 ? larger : other, other, other, counts]));
  };
  do {
    const count = drawCount();
    if (count > processCountOf(stage)) await setProcesses(stage, () => count);
    if (count > processCountOf(stage)) return;
    if (random.chance(0.2)) await resharder.look(count);
    await resharder.start(count);
    if (random.chance(0.8)) await nextStep(stage, 'RELEASE', plan.requestTimeoutMs);
    await scheduler.sleep(random.exponential(random.pick([20, 200])));
  } while (random.chance(0.2));
  if (random.chance(0.2)) await resharder.stop();
  else if (random.chance(0.7)) await resharder.untilMoved();
}

/**
 * All machines stand still while emptied shards wait for their retirement. The clients have gone,
 * and two minutes of heartbeats would take a third of the run's CPU time.
 */
async function suspendUntilRetirement(stage: Stage): Promise<void> {
  const { cluster, faults, scheduler } = stage;
  if (phaseOf(stage) !== 'retiring') return;
  const emptiedMs = Math.max(...allShards(cluster.groups).map((i) => cluster.slots.lastOwnedMs(i)));
  const leftMs = emptiedMs + receiptsKeptMs - scheduler.now;
  if (leftMs <= 0) return;
  stage.reached('all machines are suspended');
  faults.begun++;
  await hold(stage, cluster.processes, leftMs);
}

/** Gives up the processes that no shard needs. */
async function lowerProcesses(stage: Stage): Promise<void> {
  const { cluster, reached } = stage;
  await setProcesses(stage, () => {
    if (phaseOf(stage) !== 'none' || cluster.groups === processCountOf(stage)) return null;
    reached(`the setting falls to ${cluster.groups === 1 ? 'one' : 'several'}`);
    return cluster.groups;
  });
}

/** No machine joins or leaves meanwhile. It does nothing while another procedure is under way. */
function setProcesses(stage: Stage, countOf: () => number | null): Promise<void> {
  return operateWeakened(stage, async (operator) => {
    await operator.settle();
    const count = countOf();
    if (count !== null) await new Resharder(stage).setProcesses(count);
  });
}

function processCountOf({ cluster }: Stage): number {
  return Number(cluster.settings['cluster-shards']);
}

function shardsMaxOf({ plan }: Stage): number {
  return plan.resharding?.shardsMax ?? plan.shards;
}
