// Fails if Kiwi has become slower since the previous release: npm run bench:gate.
import { buildHelp, buildOf } from '../common/builds.mjs';
import { runProgram, say } from '../common/program.mjs';
import { renderTable } from '../common/report.mjs';
import { inTurn, median } from '../common/statistics.mjs';
import { titleOf } from './results.mjs';
import { runTrial } from './trial.mjs';
import { ratioMax, verdictOf } from './verdict.mjs';

/** Every release sets this to its own commit, once that exists. */
const previousRelease = 'a0638ac';

/** Each takes a few seconds. */
const shortForms = [
  { load: 'set', nodes: 1, scale: 0.2 },
  { load: 'set', nodes: 3, scale: 0.1 },
  { load: 'set-no-pipeline', nodes: 1, scale: 0.1 },
  { load: 'set-no-pipeline', nodes: 3, scale: 0.05 },
  { load: 'get', nodes: 1, scale: 0.2 },
  { load: 'hset', nodes: 1, scale: 0.2 },
  { load: 'queue', nodes: 1, scale: 0.2 },
  { load: 'zadd', nodes: 1, scale: 0.1 },
  { load: 'mixed', nodes: 1, scale: 0.1 },
  { load: 'bullmq', nodes: 1, scale: 0.3 },
];

const definition = {
  command: 'bench:gate --',
  summary:
    'Runs short forms of the main benchmark on two builds in turn. Fails if the processor time per\n' +
    `request of a load is more than ${ratioMax} times the older one. Close cases get more rounds.\n${buildHelp}`,
  numbers: {},
  lists: { loads: [[...new Set(shortForms.map(({ load }) => load))], 'loads'] },
  texts: {
    kiwi: ['.', 'the build to judge'],
    against: [previousRelease, 'the older build'],
  },
};

await runProgram(definition, async (program) => {
  const { kiwi, against, loads } = program.options;
  const builds = [kiwi, against].map(buildOf);
  const cases = shortForms
    .filter(({ load }) => loads.includes(load))
    .map((form) => ({ ...form, costs: [[], []], ratios: [], verdict: null }));
  // The rounds of a load lie far apart, so that a busy minute of the machine spoils only one.
  for (let round = 0; cases.some(({ verdict }) => verdict === null); round++) {
    for (const [place, each] of cases.entries()) {
      if (each.verdict !== null) continue;
      for (const i of inTurn(round + place, [0, 1])) {
        const phases = await runTrial({ ...each, clients: 50, build: builds[i] }, program);
        each.costs[i].push(phases.at(-1).microseconds);
      }
      each.ratios.push(each.costs[0][round] / each.costs[1][round]);
      each.verdict = verdictOf(each.ratios);
      say(`round ${round + 1}, ${titleOf(each)}: ${each.ratios[round].toFixed(2)}`);
    }
  }
  report(cases, builds);
});

function report(cases, builds) {
  const head = ['µs per request', ...builds.map(({ name }) => name), 'ratio', 'rounds', ''];
  const rows = cases.map((each) => [
    titleOf(each),
    ...[...each.costs, each.ratios].map((values) => median(values).toFixed(2)),
    `${each.ratios.length}`,
    each.verdict,
  ]);
  say(`\n${renderTable([head, ...rows])}`);
  const failed = cases.filter(({ verdict }) => verdict === 'failed');
  if (failed.length === 0) return say('The gate is passed.');
  throw new Error(`The gate fails for: ${failed.map(titleOf).join('; ')}.`);
}
