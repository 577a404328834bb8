import { SeededRandom } from '@kiwi/kernel/testing';
import type { Settings } from '../machines/machine.ts';
import { createStage } from '../run/create-stage.ts';
import { drawPlan } from '../run/plan.ts';
import type { Stage } from '../run/stage.ts';
import { untilServing } from '../run/waiting.ts';

export interface ScenarioOptions {
  readonly shards?: number;
  readonly machines?: number;
  /** Further settings of all machines. */
  readonly settings?: Readonly<Settings>;
  /** Whether the story starts the machines itself. */
  readonly startsMachines?: boolean;
}

/**
 * Plays a fixed story on machines that serve, by default three. Unlike a seed, it stays the same
 * when the plans change.
 */
export async function runScenario<T>(
  { shards = 1, machines = 3, settings: further = {}, startsMachines = false }: ScenarioOptions,
  story: (stage: Stage) => Promise<T>,
): Promise<T> {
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
  const stage = createStage(
    { ...drawPlan(random), ...layout, password: '', settings, disk: null },
    random,
  );
  try {
    return await stage.scheduler.run(async () => {
      if (startsMachines) return story(stage);
      for (const machine of stage.cluster.machines) machine.start();
      await untilServing(stage);
      return story(stage);
    });
  } finally {
    for (const { loop } of stage.cluster.processes) loop.end();
  }
}
