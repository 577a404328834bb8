// Runs the quick checks, or those that the arguments name: npm run check [-- all | STEP...]
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { anyComputingSpec, computingSpecs } from '../jest/computing-specs.ts';

interface Step {
  readonly command: string;
  readonly needsBuild?: boolean;
  /** It would compete with these for the cores, so it waits until they have passed or failed. */
  readonly after?: readonly string[];
}

/** These use the time in which the other specs wait, and do not delay them. */
const inIdleTime = (specs: string): Step => ({
  command: `nice -n 19 npm run test:slow -- ${specs}`,
  needsBuild: true,
});

/** A step comes after those for which it waits. */
const steps: Record<string, Step> = {
  lint: { command: 'npm run lint' },
  build: { command: 'npm run build' },
  quick: { command: 'npm run test:quick', needsBuild: true },
  slow: {
    command: `npm run test:slow -- --testPathIgnorePatterns=${anyComputingSpec}`,
    needsBuild: true,
    after: ['lint', 'quick'],
  },
  coverage: { command: 'npm run coverage', after: ['lint', 'quick', 'slow'] },
  mutants: inIdleTime(computingSpecs.mutants),
  simulations: inIdleTime(computingSpecs.simulations),
};

function chosenSteps(args: readonly string[]): Set<string> {
  const names = Object.keys(steps);
  const unknown = args.find((arg) => arg !== 'all' && !names.includes(arg));
  if (unknown !== undefined) {
    console.error(`There is no step ${unknown}. Name all, or some of: ${names.join(', ')}.`);
    process.exit(2);
  }
  const chosen = new Set(args.includes('all') ? names : args.length > 0 ? args : ['lint', 'quick']);
  return chosen.values().some((name) => steps[name]?.needsBuild) ? chosen.add('build') : chosen;
}

// .ci/run collects the results of several calls in one report, and prints it.
const ownsReport = process.env.CHECK_REPORT === undefined;
const report = (process.env.CHECK_REPORT ??= join(tmpdir(), `kiwi-check-${process.pid}`));
const results = new Map<string, Promise<boolean>>();

async function passes(name: string, { command, needsBuild, after = [] }: Step): Promise<boolean> {
  if (needsBuild && !(await results.get('build'))) {
    appendFileSync(report, `FAILED ${name}, which needs the build\n`);
    return false;
  }
  await Promise.all(after.map((other) => results.get(other)));
  const startedMs = performance.now();
  const [program = '', ...args] = command.split(' ');
  const [code] = await once(spawn(program, args, { stdio: 'inherit' }), 'exit');
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  appendFileSync(report, `${code === 0 ? 'passed' : 'FAILED'} ${name} after ${seconds} s\n`);
  return code === 0;
}

// The compiler is written in Go, and is faster if it collects garbage less often.
process.env.GOGC ??= '300';

const chosen = chosenSteps(process.argv.slice(2));
for (const [name, step] of Object.entries(steps)) {
  if (chosen.has(name)) results.set(name, passes(name, step));
}
if ((await Promise.all(results.values())).includes(false)) process.exitCode = 1;

if (ownsReport) {
  process.stdout.write(`\n${readFileSync(report, 'utf8')}`);
  rmSync(report);
}
