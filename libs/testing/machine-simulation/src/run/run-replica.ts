import { SeededRandom } from '@kiwi/kernel/testing';
import { ageFounder, watchingAges } from '../replica/aging.ts';
import { drawSetup, live } from '../replica/life.ts';
import { Service } from '../replica/service/service.ts';
import type { ReplicaScenario } from '../replica/service/service.ts';
import { within } from '../stage/waiting.ts';
import { traceLine } from './create-stage.ts';
import type { StageObservers } from './create-stage.ts';
import { violationIn } from './violation-in.ts';

const runMsMax = 600_000;

/** Takes a service on `@kiwi/replica` through a life that the seed draws. */
export function runReplicaSeed(seed: number, observers: StageObservers) {
  const random = new SeededRandom(seed);
  return run({ ...drawSetup(random), exercise: live }, random, observers);
}

/** Returns the broken promise, or null. The seed changes only the timing of a scenario. */
export async function playReplicaScenario(
  scenario: ReplicaScenario,
  observers: StageObservers = {},
  seed = 1,
): Promise<string | null> {
  return (await run(scenario, new SeededRandom(seed), observers)).violation;
}

async function run(
  { exercise, ...setup }: ReplicaScenario,
  random: SeededRandom,
  { onLine, onReached }: StageObservers,
) {
  const service: Service = new Service(setup, random, {
    note: (actor, text) => onLine?.(traceLine(service.scheduler.now, actor, text)),
    reached: (path) => onReached?.(`replica: ${path}`),
  });
  service.note('replica', JSON.stringify(setup));
  const main = async () => {
    await service.found((founder) => ageFounder(service, founder));
    await watchingAges(service, () => exercise(service));
  };
  const violation = await violationIn(service, () => within(service, runMsMax, 'the run', main()));
  return { operations: service.history.operations, virtualMs: service.scheduler.now, violation };
}
