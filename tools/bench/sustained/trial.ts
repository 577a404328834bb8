import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { at } from '../../common/lists.ts';
import type { Build } from '../common/builds.ts';
import { Deployment } from '../common/deployment.ts';
import type { Program } from '../common/program.ts';
import { combine, samplesPerSecond } from '../common/recorder.ts';
import { say } from '../common/program.ts';
import type { Figures } from '../common/recorder.ts';
import { infoField } from '../common/request.ts';
import { median, sum } from '../common/statistics.ts';
import { loads } from './loads.ts';
import type { LoadName, Stage } from './loads.ts';
import { profilingVariables, recordProfile } from './profile.ts';
import type { Phase } from './results.ts';

export type Contender =
  | { build: Build; nodes: number; profile: boolean }
  | { rival: 'redis' | 'kvrocks' };

type Trial = Contender & { load: LoadName; scale: number; clients: number };

interface Measured extends Figures {
  phase: string;
  processorSeconds: number;
  checkpoints: number;
}

/**
 * Starts an empty server, runs one load on it, and removes it.
 *
 * @returns the figures of each phase, and last those of the whole load
 */
export async function runTrial(
  trial: Trial,
  { options, directory, cleanup }: Program,
): Promise<Phase[]> {
  const folder = mkdtempSync(join(directory, 'trial-'));
  const deployment = await deploy(trial, folder, options.nodeFlags);
  cleanup(() => deployment.kill());
  const startMs = await deployment.start();
  const start = { phase: 'first reply', startMs, processorSeconds: deployment.processorSeconds() };
  const phases = await runPhases(trial, deployment);
  await deployment.kill();
  rmSync(folder, { recursive: true });
  if (phases.length === 0) return [start];
  return [...phases, ...(phases.length > 1 ? [wholeOf(phases)] : [])].map(withDerivedFigures);
}

function deploy(contender: Contender, folder: string, nodeFlags: string[]) {
  if ('rival' in contender) return Deployment[contender.rival](folder);
  const { build, nodes, profile } = contender;
  const variables = { ...build.variables, ...(profile && profilingVariables(folder)) };
  return Deployment.kiwi(folder, nodes, nodeFlags, { ...build, variables });
}

/** The CPU time of the last phase lasts until the server is at rest. */
async function runPhases(trial: Trial, deployment: Deployment): Promise<Measured[]> {
  const { load, scale, clients } = trial;
  const leader = await deployment.leader();
  const { port } = leader;
  const phases: (Figures & { phase: string })[] = [];
  const marks: { saved: number; seconds: number }[] = [];
  // Kiwi reports its checkpoints in the field for Redis's rewrites.
  const saved = async () => Number((await infoField(port, 'aof_rewrites')) ?? NaN);
  const phase: Stage['phase'] = async (name, run) => {
    marks.push({ saved: await saved(), seconds: deployment.processorSeconds() });
    phases.push({ phase: name, ...(await run()) });
  };
  const run = () => loads[load]({ port, scale, clients, phase, rest: () => deployment.rest() });
  await ('build' in trial && trial.profile
    ? recordProfile(leader, `${load}-${trial.nodes}`, run)
    : run());
  if (phases.length === 0) return [];
  marks.push({ seconds: await deployment.rest(), saved: await saved() });
  if ((await deployment.leader()) !== leader) say('The leader changed during this load.');
  return phases.map((figures, i) => ({
    ...figures,
    processorSeconds: at(marks, i + 1).seconds - at(marks, i).seconds,
    checkpoints: at(marks, i + 1).saved - at(marks, i).saved,
  }));
}

function wholeOf(phases: Measured[]): Measured {
  const total = (figure: 'processorSeconds' | 'checkpoints') =>
    sum(phases.map((phase) => phase[figure]));
  return {
    phase: 'all',
    ...combine(phases),
    processorSeconds: total('processorSeconds'),
    checkpoints: total('checkpoints'),
  };
}

function withDerivedFigures(phase: Measured) {
  const { samples, processorSeconds, count } = phase;
  // A second begins at every sample, so that no boundary splits a pause in two.
  const seconds = samples
    .slice(samplesPerSecond - 1)
    .map((_, i) => sum(samples.slice(i, i + samplesPerSecond)));
  return {
    ...phase,
    worstSecond: seconds.length === 0 ? NaN : Math.min(...seconds) / median(seconds),
    microseconds: (1e6 * processorSeconds) / count,
  };
}
