import { SeededRandom } from '@kiwi/kernel/testing';
import { MemoryPressure } from '../pressure/memory-pressure.ts';
import { drawPressurePlan, drawSmallCluster } from '../pressure/pressure-plan.ts';
import { untilServing, within } from '../stage/waiting.ts';
import { createStage } from './create-stage.ts';
import type { StageObservers } from './create-stage.ts';
import { checkMembersAgree } from './members-agree.ts';
import { violationIn } from './violation-in.ts';

/** Added to the seed, it gives a generator that no other run has. */
const streamOffset = 2 ** 48;
const runMsMax = 600_000;

/**
 * Runs a cluster that is short of memory. It has no other workload, because those would take an
 * evicted key for a lost write.
 */
export async function runUnderPressure(seed: number, observers: StageObservers) {
  const random = new SeededRandom(seed + streamOffset);
  const stage = createStage(drawSmallCluster(random), random, observers);
  const plan = drawPressurePlan(random, stage.plan);
  stage.note('pressure', JSON.stringify({ ...plan, cluster: stage.plan }));
  const pressure = new MemoryPressure(stage, plan, random.pick(stage.cluster.machines));
  const violation = await violationIn(stage, async () => {
    for (const machine of stage.cluster.machines) machine.start();
    await untilServing(stage);
    await within(stage, runMsMax, 'the memory pressure', pressure.run());
    await checkMembersAgree(stage);
  });
  return { operations: pressure.operations, virtualMs: stage.scheduler.now, violation };
}
