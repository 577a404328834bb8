// Fails if Kiwi has become slower since the previous release: npm run bench:gate.
import { previousRelease } from '../../../apps/kiwi-e2e/src/releases/release-list.ts';
import { buildHelp, buildOf } from '../common/builds.ts';
import { runProgram, say } from '../common/program.ts';
import { comparisonOptions, runComparison } from './comparison.ts';
import { everydayLoads, loads } from './loads.ts';
import { failuresOf } from './verdict.ts';

/** All everyday loads would leave time for too few rounds. */
const gatedLoads = [
  'set',
  'set-no-pipeline',
  'get',
  'lrange-100',
  'limiter',
  ...Object.keys(loads).filter((name) => !(name in everydayLoads) && !loads[name]?.needs),
];

const definition = {
  command: 'bench:gate --',
  summary:
    'Lets two builds take short turns. Fails if a load is clearly a tenth slower than in the older\n' +
    `one, or if their mean is clearly slower, by CPU time or by throughput.\n${buildHelp}`,
  ...comparisonOptions({ rounds: 10, seconds: 0.4, loads: gatedLoads }),
  texts: {
    kiwi: ['.', 'the build to judge'],
    against: [null, 'the older build (the previous release)'],
  },
} as const;

await runProgram(definition, async (program) => {
  const { kiwi, against } = program.options;
  const older = buildOf(against ?? previousRelease().commit);
  const failures = (await runComparison(buildOf(kiwi), [older], program)).flatMap(failuresOf);
  if (failures.length > 0) throw new Error([...failures, 'The gate has failed.'].join('\n'));
  say('The gate has passed.');
});
