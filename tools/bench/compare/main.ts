// Measures everyday commands beside Redis or other builds: npm run bench.
import { buildHelp, buildOf } from '../common/builds.ts';
import { runProgram } from '../common/program.ts';
import { comparisonOptions, runComparison } from './comparison.ts';
import { everydayLoads } from './loads.ts';

const definition = {
  command: 'bench --',
  summary:
    'Lets servers take short turns with the same requests, and compares CPU time and throughput.\n' +
    `"redis" is the newest redis-server on the PATH, with appendfsync always.\n${buildHelp}`,
  ...comparisonOptions({ rounds: 4, seconds: 0.8, loads: Object.keys(everydayLoads) }),
  texts: {
    kiwi: ['.', 'the build to measure'],
    against: ['redis', 'builds or "redis", separated by commas'],
  },
} as const;

await runProgram(definition, async (program) => {
  const { kiwi, against } = program.options;
  const rivals = against.split(',').map((name) => (name === 'redis' ? null : buildOf(name)));
  await runComparison(buildOf(kiwi), rivals, program);
});
