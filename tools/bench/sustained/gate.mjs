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
    'Runs short forms of the main benchmark on two builds at once. Fails at the first load whose\n' +
    `processor time per request is more than ${ratioMax} times that of the older build.\n` +
    `Over a network, the builds take turns, and the median latency counts instead.\n${buildHelp}`,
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
  for (const [place, { load, title, format, costsOf }] of checks.entries()) {
    if (!loads.includes(load)) continue;
    const ratios = [];
    while (ratios.length === 0 || verdictOf(ratios) === null) {
      const costs = await costsOf(builds, program, place + ratios.length);
      ratios.push(costs[0] / costs[1]);
      say(`  ${costs.map(format).join(' against ')} (${ratio(ratios.at(-1))})`);
    }
    say(`${title}: ${ratio(median(ratios))}, ${verdictOf(ratios)}`);
    if (verdictOf(ratios) === 'failed') throw new Error('The gate has failed.');
  }
  say('The gate has passed.');
});

/**
 * The speed of a shared machine changes by half within a minute. Builds that run at once meet the
 * same speed, so their ratio tells more about them than about the machine.
 */
function processorTimeCheck(form) {
  return {
    load: form.load,
    title: titleOf(form),
    format: microseconds,
    async costsOf(builds, program) {
      const trials = builds.map((build) => runTrial({ ...form, clients: 50, build }, program));
      return (await Promise.all(trials)).map((phases) => phases.at(-1).microseconds);
    },
  };
}

function latencyCheck(form) {
  return {
    load: 'network',
    title: `${form.roundTripMs} ms, ${clientsOf(form)}`,
    format: milliseconds,
    async costsOf(builds, program, round) {
      const trial = { loads: [form], seconds: 2, warmingSeconds: 4 };
      const costs = [];
      for (const i of inTurn(round, [0, 1])) {
        const clusterOf = (folder) => kiwiCluster(folder, builds[i], program.options.nodeFlags);
        const [{ p50Ms }] = await runNetworkTrial(clusterOf, trial, program);
        costs[i] = p50Ms;
      }
      return costs;
    },
  };
}
