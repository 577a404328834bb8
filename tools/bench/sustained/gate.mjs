// Fails if Kiwi has become slower since the previous release: npm run bench:gate.
import { previousRelease } from '../../../apps/kiwi-e2e/dist/releases/release-list.js';
import { buildHelp, buildOf, isAlwaysDirect } from '../common/builds.mjs';
import { runProgram, say } from '../common/program.mjs';
import { microseconds, ratio } from '../common/scorecard.mjs';
import { inTurn, median } from '../common/statistics.mjs';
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

const definition = {
  command: 'bench:gate --',
  summary:
    'Runs short forms of the main benchmark on two builds in turn. Fails at the first load whose\n' +
    `processor time per request is more than ${ratioMax} times that of the older build.\n${buildHelp}`,
  numbers: {},
  lists: { loads: [[...new Set(shortForms.map(({ load }) => load))], 'loads'] },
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
  say(`Processor time per request of ${builds[0].name}, against ${builds[1].name}:`);
  for (const [place, form] of shortForms.entries()) {
    if (!loads.includes(form.load)) continue;
    const ratios = [];
    while (ratios.length === 0 || verdictOf(ratios) === null) {
      const costs = [];
      for (const i of inTurn(place + ratios.length, [0, 1])) {
        const phases = await runTrial({ ...form, clients: 50, build: builds[i] }, program);
        costs[i] = phases.at(-1).microseconds;
      }
      ratios.push(costs[0] / costs[1]);
      say(`  ${costs.map(microseconds).join(' against ')} (${ratio(ratios.at(-1))})`);
    }
    say(`${titleOf(form)}: ${ratio(median(ratios))}, ${verdictOf(ratios)}`);
    if (verdictOf(ratios) === 'failed') throw new Error('The gate has failed.');
  }
  say('The gate has passed.');
});
