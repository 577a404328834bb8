import { SeededRandom } from '@kiwi/kernel/testing';
import type { MoveLimits } from '@kiwi/shard-node';
import { startAtAge } from '../age/aged-cluster.ts';
import { noAges } from '../plan/ages.ts';
import type { Ages } from '../plan/ages.ts';
import type { Settings } from '../plan/plan.ts';
import { drawPlan } from '../plan/plan.ts';
import { createStage } from '../run/create-stage.ts';
import { violationIn } from '../run/violation-in.ts';
import type { Stage } from '../stage/stage.ts';
import { within } from '../stage/waiting.ts';
import { castOf } from './cast.ts';
import type { Cast } from './cast.ts';

export interface ScenarioOptions {
  readonly shards?: number;
  readonly machines?: number;
  /** Further settings of all machines. */
  readonly settings?: Readonly<Settings>;
  /** Small limits make a change need many moves, or a move many pieces. */
  readonly moveLimits?: MoveLimits;
  /** The counters that do not begin as in a new cluster. */
  readonly ages?: Partial<Ages>;
  /** Whether the scenario starts the machines itself. */
  readonly startsMachines?: boolean;
  /** Receives the lines of the trace. */
  readonly onLine?: ((line: string) => void) | undefined;
}

/** A fixed scenario with its machines. The scenario throws if Kiwi breaks a promise. */
export interface Scenario extends Omit<ScenarioOptions, 'startsMachines'> {
  /** What happens before the machines start. */
  readonly beforeStart?: (stage: Stage) => void;
  /** It begins when the cluster has settled. */
  readonly play: (stage: Stage, cast: Cast) => Promise<void>;
}

/** A mutant may keep a scenario waiting for ever. */
const scenarioMsMax = 600_000;

/**
 * Plays a fixed scenario on machines that serve, by default three. Unlike a seed, it stays the same
 * when the plans change.
 */
export async function runScenario<T>(
  options: ScenarioOptions,
  play: (stage: Stage) => Promise<T>,
): Promise<T> {
  const stage = stageFor(options);
  try {
    return await stage.scheduler.run(() => perform(stage, options, play));
  } finally {
    for (const { loop } of stage.cluster.processes) loop.end();
  }
}

/** Plays a scenario outside a spec. Returns the broken promise, or null. */
export function violationOf(scenario: Scenario): Promise<string | null> {
  const stage = stageFor(scenario);
  const play = async () => scenario.play(stage, await castOf(stage));
  return violationIn(stage, () => {
    scenario.beforeStart?.(stage);
    return within(stage, scenarioMsMax, 'the scenario', perform(stage, {}, play));
  });
}

function stageFor({
  shards = 1,
  machines = 3,
  settings: further = {},
  moveLimits,
  ages,
  onLine,
}: ScenarioOptions): Stage {
  const random = new SeededRandom(1);
  const settings = {
    'cluster-enabled': true,
    'cluster-data-dir': '/data',
    'cluster-shards': shards,
    'cluster-secret': 'secret-of-the-members',
    'server-protected-mode': 'no',
    'server-grpc-reflection': false,
    ...further,
  };
  const layout = { machines, shards, replicas: 3, isStandalone: false, hasForwarder: false };
  const backupTarget = String(further['backup-target'] ?? '');
  const plan = {
    ...drawPlan(random, false),
    ...layout,
    password: '',
    backupTarget,
    settings,
    disk: null,
    ages: ages === undefined ? null : { ...noAges, ...ages },
  };
  const resharding = moveLimits === undefined ? null : { shardsMax: shards, limits: moveLimits };
  return createStage({ ...plan, resharding }, random, { onLine });
}

async function perform<T>(
  stage: Stage,
  { startsMachines = false }: ScenarioOptions,
  play: (stage: Stage) => Promise<T>,
): Promise<T> {
  if (startsMachines) return play(stage);
  await startAtAge(stage);
  return play(stage);
}
