// Fails if Kiwi has become slower since the previous release: npm run bench:gate.
import { previousRelease } from '../../../apps/kiwi-e2e/dist/releases/release-list.js';
import { buildHelp, buildOf, isAlwaysDirect } from '../common/builds.mjs';
import { runProgram, say } from '../common/program.mjs';
import { microseconds, milliseconds, ratio } from '../common/scorecard.mjs';
import { inTurn, median } from '../common/statistics.mjs';
import { kiwiCluster } from '../network/kiwi.mjs';
import { clientsOf, runNetworkTrial } from '../network/trial.mjs';
import { titleOf } from './results.mjs';
import { runTrial } from './trial.mjs';
import { ratioMax, verdictOf } from './verdict.mjs';

/** Each takes a few seconds. */
const shortForms = [
  { load: 'set', nodes: 1, scale: 0.2 },
  { load: 'set', nodes: 3, scale: 0.1 },
  { load: 'set-no-pipeline', nodes: 1, scale: 0.1 },
  { load: 'set-no-pipeline', nodes: 3, scale: 0.05 },
  { load: 'get', nodes: 1, scale: 0.2 },
  { load: 'hset', nodes: 1, scale: 0.2 },
  { load: 'queue', nodes: 1, scale: 0.2 },
  { load: 'queues-apart', nodes: 1, scale: 0.15 },
  { load: 'zadd', nodes: 1, scale: 0.1 },
  { load: 'mixed', nodes: 1, scale: 0.1 },
  { load: 'limiter', nodes: 1, scale: 0.2 },
  { load: 'bullmq', nodes: 1, scale: 0.3 },
  { load: 'bullmq-warm', nodes: 1, scale: 0.5 },
];

const networkForms = [
  { roundTripMs: 4, kind: 'write', place: 'leader', clients: 50 },
  { roundTripMs: 60, kind: 'read', place: 'follower', clients: 50 },
];

const checks = [...shortForms.map(processorTimeCheck), ...networkForms.map(latencyCheck)];

const definition = {
  command: 'bench:gate --',
  summary:
    'Runs short forms of the main benchmark on two builds in turn. Fails at the first load whose\n' +
    `processor time per request is more than ${ratioMax} times that of the older build.\n` +
    `Over a network, the median latency counts instead.\n${buildHelp}`,
  numbers: {},
  lists: { loads: [[...new Set(checks.map(({ load }) => load))], 'loads'] },
  texts: {
    kiwi: ['.', 'the build to judge'],
    against: [previousRelease().commit, 'the older build'],
  },
};

await runProgram(definition, async (program) => {
  const { kiwi, against, loads } = program.options;
  const builds = [kiwi, against].map(buildOf);
  // Both builds must use the same kind of stream between their members.
  if (isAlwaysDirect(builds[1]) && !isAlwaysDirect(builds[0])) {
    builds[0] = buildOf(`${builds[0].checkout}+direct`);
  }
  say(`${builds[0].name} against ${builds[1].name}:`);
  for (const [place, { load, title, format, costOf }] of checks.entries()) {
    if (!loads.includes(load)) continue;
    const ratios = [];
    while (ratios.length === 0 || verdictOf(ratios) === null) {
      const costs = [];
      for (const i of inTurn(place + ratios.length, [0, 1])) {
        costs[i] = await costOf(builds[i], program);
      }
      ratios.push(costs[0] / costs[1]);
      say(`  ${costs.map(format).join(' against ')} (${ratio(ratios.at(-1))})`);
    }
    say(`${title}: ${ratio(median(ratios))}, ${verdictOf(ratios)}`);
    if (verdictOf(ratios) === 'failed') throw new Error('The gate has failed.');
  }
  say('The gate has passed.');
});

function processorTimeCheck(form) {
  return {
    load: form.load,
    title: titleOf(form),
    format: microseconds,
    async costOf(build, program) {
      const phases = await runTrial({ ...form, clients: 50, build }, program);
      return phases.at(-1).microseconds;
    },
  };
}

function latencyCheck(form) {
  return {
    load: 'network',
    title: `${form.roundTripMs} ms, ${clientsOf(form)}`,
    format: milliseconds,
    async costOf(build, program) {
      const clusterOf = (directory) => kiwiCluster(directory, build, program.options.nodeFlags);
      const trial = { loads: [form], seconds: 2, warmingSeconds: 4 };
      const [{ p50Ms }] = await runNetworkTrial(clusterOf, trial, program);
      return p50Ms;
    },
  };
}
