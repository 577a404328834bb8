import type { Fault } from '../faults/fault.ts';
import type { Stage } from '../stage/stage.ts';
import { recoveryMsOf, within } from '../stage/waiting.ts';
import { forkStage } from './create-stage.ts';

/**
 * Inflicts the faults at random times, so that they overlap. Each kind is under way at most twice
 * at once. It resolves when the last one is over.
 */
export async function runNemesis(stage: Stage, faults: readonly Fault[]): Promise<void> {
  const { random, scheduler, plan } = stage;
  const end = scheduler.now + plan.troubleMs;
  const gapMs = (plan.troubleMs * Math.max(1, faults.length)) / random.pick([3, 6, 12]);
  const lanes = faults.flatMap((fault) => (random.chance(0.3) ? [fault, fault] : [fault]));
  await Promise.all([
    scheduler.sleep(plan.troubleMs),
    ...lanes.map((fault) => repeat(forkStage(stage), fault, gapMs, end)),
  ]);
}

async function repeat(stage: Stage, fault: Fault, gapMs: number, end: number): Promise<void> {
  const { random, scheduler, plan } = stage;
  // A fault may wait for the end of several others, and for the cluster after each.
  const boundMs = 10 * (plan.longestMs + recoveryMsOf(stage));
  let waitMs = random.between(0, Math.min(gapMs, end - scheduler.now));
  for (; scheduler.now + waitMs < end; waitMs = random.exponential(gapMs)) {
    await scheduler.sleep(waitMs);
    stage.reached(`fault ${fault.name}`);
    stage.stir();
    await scheduler.sleep(random.exponential(random.pick([1, 3, 10])));
    stage.faults.underWay++;
    stage.faults.begun++;
    await within(stage, boundMs, `the fault "${fault.name}"`, fault.inflict(stage));
    stage.faults.underWay--;
    stage.stir();
  }
}
