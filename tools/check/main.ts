// The tiers of checks: npm run check, npm run check:all [-- --rest]
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/**
 * These slow specs only compute, and their results do not depend on the clock. They run at the
 * lowest priority, so they use the time in which the others wait, and do not delay those. Their two
 * groups take about equally long, so both cores have work once the others have ended.
 */
const computingGroups = [
  'machine-simulation/src/mutants-suite',
  [
    'kiwi-e2e/src/heap-estimates',
    'machine-simulation/src/(machines-suite|scenarios/dropped-waits)',
    'raft/simulation/src/(check|model|mutants|swarm)',
  ].join('|'),
];
const computingSpecs = computingGroups.join('|');
const inIdleTime = computingGroups.map(
  (specs) => `test:slow -- --runInBand --testTimeout=3600000 ${specs}`,
);

/**
 * A tier is a list of stages. The lanes of a stage run side by side, because ESLint and the quick
 * specs use one core each. A lane runs its npm scripts one after the other.
 */
const quick = [[['lint'], ['build', 'test:quick']]];
const rest = [
  [['build']],
  [
    [`test:slow -- --testPathIgnorePatterns=${computingSpecs}`, 'coverage'],
    ...inIdleTime.map((script) => [script]),
  ],
];

async function passes(script) {
  const startedMs = Date.now();
  const npm = ['npm', 'run', ...script.split(' ')];
  const [program, ...args] = inIdleTime.includes(script) ? ['nice', '-n', '19', ...npm] : npm;
  const [code] = await once(spawn(program, args, { stdio: 'inherit' }), 'exit');
  const seconds = Math.round((Date.now() - startedMs) / 1000);
  console.log(`npm run ${script} ${code === 0 ? 'passed' : 'failed'} after ${seconds} s.`);
  return code === 0;
}

async function runLane(scripts) {
  for (const script of scripts) {
    if (await passes(script)) continue;
    process.exitCode = 1;
    return;
  }
}

// The compiler is written in Go, and is faster if it collects garbage less often.
process.env.GOGC ??= '300';

const { argv } = process;
const stages = [...(argv.includes('--rest') ? [] : quick), ...(argv.includes('--all') ? rest : [])];
for (const lanes of stages) {
  if (!process.exitCode) await Promise.all(lanes.map(runLane));
}
