import { SeededRandom } from '@kiwi/kernel/testing';
import { startAtAge } from '../age/aged-cluster.ts';
import type { Machine } from '../machines/machine.ts';
import { drawPlan } from '../plan/plan.ts';
import type { Plan } from '../plan/plan.ts';
import { within } from '../stage/waiting.ts';
import { missMounts, restoreSnapshots, swapVolumes, untilCounted } from '../volumes/accidents.ts';
import type { Accident } from '../volumes/accidents.ts';
import { alarmsOfAccidents, checkRecovery } from '../volumes/check-recovery.ts';
import { Volumes } from '../volumes/volumes.ts';
import { createStage } from './create-stage.ts';
import type { StageObservers } from './create-stage.ts';
import { violationIn } from './violation-in.ts';

/** Added to the seed, it gives a generator that no other run has. */
const streamOffset = 5 * 2 ** 48;
const runMsMax = 1_200_000;
/** Snapshots have the most variants, so they are drawn most often. */
const accidents = [
  ...Array<Accident>(4).fill(restoreSnapshots),
  missMounts,
  missMounts,
  swapVolumes,
];

/** Runs a cluster through an accident with its volumes, and then through the doctor's advice. */
export async function runVolumesSeed(seed: number, observers: StageObservers) {
  const random = new SeededRandom(seed + streamOffset);
  const plan = drawVolumesPlan(random);
  const stage = createStage(plan, random, observers);
  stage.note('plan', JSON.stringify(plan));
  for (const alarm of alarmsOfAccidents) stage.expectedAlarms.add(alarm);
  const volumes = new Volumes(stage);
  const life = async () => {
    await startAtAge(stage);
    const [first] = stage.cluster.machines as [Machine];
    if (stage.random.chance(0.25))
      stage.cluster.add({ 'cluster-join': first.address, standby: true }).start();
    await stage.scheduler.sleep(2_000);
    await untilCounted(stage);
    await volumes.write(first);
    await stage.random.pick(accidents)(stage, volumes);
    await checkRecovery(stage, volumes);
  };
  const violation = await violationIn(stage, () => within(stage, runMsMax, 'the run', life()));
  return { operations: volumes.operations, virtualMs: stage.scheduler.now, violation };
}

function drawVolumesPlan(random: SeededRandom): Plan {
  const drawn = drawPlan(random.fork(), false);
  const machines = random.chance(0.8) ? 3 : 5;
  const shards = random.chance(0.7) ? 1 : 2;
  const settings = {
    ...drawn.settings,
    'cluster-enabled': true,
    'cluster-shards': shards,
    'cluster-replicas': machines,
    'cluster-secret': 'secret-of-the-members',
    'backup-target': '',
    'backup-key-file': '',
    'preferred-leaders': '',
  };
  const layout = { machines, shards, replicas: machines, isStandalone: false, hasForwarder: false };
  return { ...drawn, ...layout, settings, backupTarget: '', disk: null, ages: null };
}
