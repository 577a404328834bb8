import { SeededRandom } from '@kiwi/kernel/testing';
import { startAtAge } from '../age/aged-cluster.ts';
import { allFaults } from '../faults/all-faults.ts';
import type { Fault } from '../faults/fault.ts';
import { resharding } from '../faults/resharding/resharding.ts';
import { choose, named } from '../plan/choice.ts';
import type { Choice } from '../plan/choice.ts';
import { drawPlan } from '../plan/plan.ts';
import type { Stage } from '../stage/stage.ts';
import { recoveryMsOf, untilServing, within } from '../stage/waiting.ts';
import { allWorkloads } from '../workloads/all-workloads.ts';
import type { RunningWorkload, Workload } from '../workloads/workload.ts';
import { beginCalm } from './calm.ts';
import { createStage, forkStage } from './create-stage.ts';
import type { StageObservers } from './create-stage.ts';
import { checkKeyListing } from './key-listing.ts';
import { checkLiveness } from './liveness.ts';
import { checkMembersAgree } from './members-agree.ts';
import { checkMovesHaveEnded } from './moves-are-sound.ts';
import { countMovesUnder } from './moves-under-workloads.ts';
import { runNemesis } from './nemesis.ts';
import { runReplicaSeed } from './run-replica.ts';
import { runSitesSeed } from './run-sites.ts';
import { runUnderPressure } from './run-under-pressure.ts';
import { runVolumesSeed } from './run-volumes.ts';
import { violationIn } from './violation-in.ts';

export interface SeedOptions {
  /** Receives the lines of the trace. Tracing does not change the run. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** The names of faults and workloads to use instead of the drawn ones. */
  readonly faults?: readonly string[] | undefined;
  readonly workloads?: readonly string[] | undefined;
}

export interface SeedReport {
  readonly seed: number;
  readonly operations: number;
  readonly virtualMs: number;
  /** How often the run has reached each rare path. */
  readonly reached: Readonly<Record<string, number>>;
  /** The broken promise with its evidence, or null. */
  readonly violation: string | null;
}

/** Short runs with their own cluster and generator. As the only workload, a name selects one. */
const furtherRuns = [
  { name: 'memory-pressure', run: runUnderPressure, suits: (seed: number) => seed % 5 === 4 },
  { name: 'sites', run: runSitesSeed, suits: (seed: number) => seed % 5 === 2 },
  { name: 'volumes', run: runVolumesSeed, suits: (seed: number) => seed % 5 === 0 },
  { name: 'replica', run: runReplicaSeed, suits: () => true },
];

/** Runs one seed. A thread can run only one at a time, because it claims all uncaught errors. */
export async function runSeed(seed: number, options: SeedOptions = {}): Promise<SeedReport> {
  const reached: Record<string, number> = {};
  const onReached = (path: string): void => void (reached[path] = (reached[path] ?? 0) + 1);
  const observers = { onLine: options.onLine, onReached };
  const only = furtherRuns.find(({ name }) => name === options.workloads?.join());
  const total = await (only?.run(seed, observers) ?? runWorkloads(seed, options, observers));
  const isDrawn = (options.faults ?? options.workloads) === undefined;
  for (const { run, suits } of furtherRuns) {
    if (!isDrawn || !suits(seed) || total.violation !== null) continue;
    const { operations, virtualMs, violation } = await run(seed, observers);
    total.operations += operations;
    total.virtualMs += virtualMs;
    total.violation = violation;
  }
  return { seed, reached, ...total };
}

async function runWorkloads(seed: number, options: SeedOptions, observers: StageObservers) {
  const random = new SeededRandom(seed);
  const drawnPlan = drawPlan(random.fork(), options.faults?.includes(resharding.name));
  const some = <T extends Choice>(
    all: readonly T[],
    sizes: number[],
    names?: readonly string[],
  ) => {
    const drawn = choose(all, drawnPlan, random.fork(), sizes);
    return names === undefined ? drawn : named(all, drawnPlan, names);
  };
  const faults = some(allFaults, [0, 1, 2, 2, 3, 3, 4, 6], options.faults);
  const workloads = some(allWorkloads, [1, 2, 2, 3, 4], options.workloads);
  const settings = workloads.reduce(
    (all, one) => ({ ...all, ...one.settings }),
    drawnPlan.settings,
  );
  const plan = { ...drawnPlan, settings };
  const stage = createStage(plan, random, observers);
  stage.note('plan', JSON.stringify({ ...plan, ages: undefined }));
  stage.note('ages', JSON.stringify(plan.ages));
  stage.note('faults', faults.map(({ name }) => name).join(', '));
  stage.note('workloads', workloads.map(({ name }) => name).join(', '));

  const running = new Map<string, RunningWorkload>();
  const violation = await violationIn(stage, () => perform(stage, faults, workloads, running));
  const operations = running.values().reduce((sum, one) => sum + one.operations, 0);
  return { operations, virtualMs: stage.scheduler.now, violation };
}

async function perform(
  stage: Stage,
  faults: readonly Fault[],
  workloads: readonly Workload[],
  running: Map<string, RunningWorkload>,
): Promise<void> {
  await startAtAge(stage);
  for (const workload of workloads) running.set(workload.name, workload.start(forkStage(stage)));
  const endCounting = countMovesUnder(stage, running);
  await Promise.all([stage.scheduler.sleep(stage.plan.quietMs), prepare(stage, faults)]);
  const isCalm = faults.length > 0 && faults.every(({ isUnnoticed }) => isUnnoticed);
  const endCalm = isCalm ? await beginCalm(stage) : null;
  await runNemesis(forkStage(stage), faults);
  stage.note('run', 'the faults are over');
  for (const fault of faults) await fault.subside?.(forkStage(stage));
  endCalm?.();
  await checkLiveness(forkStage(stage), running);
  endCounting();
  // A client whose machine has lost power sits out its command's time-out, and then its own.
  const boundMs = 2 * stage.plan.longestMs + 5 * recoveryMsOf(stage);
  for (const step of ['stop', 'check'] as const) {
    stage.note('run', `${step}s the workloads`);
    await untilServing(stage);
    await Promise.all(
      [...running].map(([name, one]) =>
        within(stage, boundMs, `the ${step} of ${name}`, one[step]()),
      ),
    );
    if (step === 'stop') for (const fault of faults) await fault.end?.(forkStage(stage));
  }
  await checkMembersAgree(stage);
  await checkMovesHaveEnded(stage);
  await checkKeyListing(forkStage(stage));
}

/** In some runs, a round of the other faults overlaps with the preparations. */
async function prepare(stage: Stage, faults: readonly Fault[]): Promise<void> {
  const others = faults.filter((fault) => fault.prepare === undefined);
  if (others.length === faults.length) return;
  const isTroubled = others.length > 0 && stage.random.chance(0.25);
  stage.faults.underWay++;
  stage.faults.begun++;
  stage.stir();
  const preparing = Promise.all(faults.map(async (fault) => fault.prepare?.(forkStage(stage))));
  await Promise.all([
    preparing.then(() => stage.faults.underWay--),
    isTroubled && runNemesis(forkStage(stage), others),
  ]);
}
