// The entry point of the script that `bundle` builds.
import { playReplicaScenario } from '../../run/run-replica.ts';
import { runSeed } from '../../run/run-seed.ts';
import type { SeedOptions } from '../../run/run-seed.ts';
import { violationOf } from '../../scenarios/run-scenario.ts';
import { allMutants } from '../all-mutants.ts';
import type { Mutant } from '../mutant.ts';

/** A seed, or the scenario of the mutant with this name. */
export type Trial =
  | ({ readonly seed: number } & Pick<SeedOptions, 'faults' | 'workloads'>)
  | { readonly scenarioOf: string; readonly isTracing: boolean };

export interface Verdict {
  readonly violation: string | null;
  readonly trace: readonly string[];
}

export async function runTrial(trial: Trial): Promise<Verdict> {
  const trace: string[] = [];
  if ('seed' in trial) return { violation: (await runSeed(trial.seed, trial)).violation, trace };
  const { scenario } = allMutants.find(({ name }) => name === trial.scenarioOf) as Mutant;
  const onLine = trial.isTracing ? (line: string) => void trace.push(line) : undefined;
  if ('exercise' in scenario)
    return { violation: await playReplicaScenario(scenario, { onLine }), trace };
  return { violation: await violationOf({ ...scenario, onLine }), trace };
}
