import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Deployment } from '../common/deployment.ts';
import { combine, samplesPerSecond } from '../common/recorder.ts';
import { say } from '../common/program.ts';
import { infoField } from '../common/request.ts';
import { median, sum } from '../common/statistics.ts';
import { loads } from './loads.ts';
import { profilingVariables, recordProfile } from './profile.ts';

/**
 * Starts an empty server, runs one load on it, and removes it.
 *
 * @param trial the name of the `load`, its `scale`, `clients` and `nodes`, the `build` of Kiwi or
 *   the `rival` (`redis` or `kvrocks`), and whether to `profile` it
 * @param program what `runProgram` provides
 * @returns the figures of each phase, and last those of the whole load
 */
export async function runTrial(trial, { options, directory, cleanup }) {
  const { nodes, build, rival } = trial;
  const folder = mkdtempSync(join(directory, 'trial-'));
  const variables = { ...build?.variables, ...(trial.profile && profilingVariables(folder)) };
  const deployment = await (rival !== undefined
    ? Deployment[rival](folder)
    : Deployment.kiwi(folder, nodes, options.nodeFlags, { ...build, variables }));
  cleanup(() => deployment.kill());
  const startMs = await deployment.start();
  const start = { phase: 'first reply', startMs, processorSeconds: deployment.processorSeconds() };
  const phases = await runPhases(trial, deployment);
  await deployment.kill();
  rmSync(folder, { recursive: true });
  if (phases.length === 0) return [start];
  return [...phases, ...(phases.length > 1 ? [wholeOf(phases)] : [])].map(withDerivedFigures);
}

/** The CPU time of the last phase lasts until the server is at rest. */
async function runPhases({ load, scale, clients, nodes, profile }, deployment) {
  const leader = await deployment.leader();
  const { port } = leader;
  const phases = [];
  const marks = [];
  // Kiwi reports its checkpoints in the field for Redis's rewrites.
  const saved = async () => Number((await infoField(port, 'aof_rewrites')) ?? NaN);
  const phase = async (name, run) => {
    marks.push({ saved: await saved(), seconds: deployment.processorSeconds() });
    phases.push({ phase: name, ...(await run()) });
  };
  const run = () => loads[load]({ port, scale, clients, phase, rest: () => deployment.rest() });
  await (profile ? recordProfile(leader, `${load}-${nodes}`, run) : run());
  if (phases.length === 0) return [];
  marks.push({ seconds: await deployment.rest(), saved: await saved() });
  if ((await deployment.leader()) !== leader) say('The leader changed during this load.');
  return phases.map((figures, i) => ({
    ...figures,
    processorSeconds: marks[i + 1].seconds - marks[i].seconds,
    checkpoints: marks[i + 1].saved - marks[i].saved,
  }));
}

function wholeOf(phases) {
  const total = (figure) => sum(phases.map((phase) => phase[figure]));
  return {
    phase: 'all',
    ...combine(phases),
    processorSeconds: total('processorSeconds'),
    checkpoints: total('checkpoints'),
  };
}

function withDerivedFigures(phase) {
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
