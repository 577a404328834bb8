// Looks for rare bugs in one commit: npm run soak -- [--seeds=5000] [--minutes=60]
import { execFileSync, spawnSync } from 'node:child_process';
import { describeCounts } from '../../apps/kiwi-e2e/src/harness/command-line.ts';
import { previousRelease } from '../../apps/kiwi-e2e/src/releases/release-list.ts';
import { messageOf } from '../common/errors.ts';
import { at } from '../common/lists.ts';
import { journalFile, noteRun } from './soak-journal.ts';
import { parseSoakOptions } from './soak-options.ts';
import type { SoakOptions } from './soak-options.ts';
import { memoryTest, modelSearch, roundOf, simulations } from './soak-steps.ts';
import type { Step } from './soak-steps.ts';

/** An interrupted soak repeats at most this many seeds, but each step warms up V8 anew. */
const seedsPerStep = 300;

const git = (...args: string[]) => execFileSync('git', args, { encoding: 'utf8' }).trim();
const head = () => git('rev-parse', '--short', 'HEAD');

const commit = head();
/** What has passed so far, for the last line. */
const passed: Partial<Record<Step | 'model' | 'seeds', number>> & {
  minutes?: string;
  memory?: string[];
} = {};

function expectSameTree() {
  const changes = git('status', '--porcelain', '--', `:!${journalFile}`);
  if (changes !== '') throw new Error(`A soak needs a tree without changes:\n${changes}`);
  if (head() !== commit) throw new Error(`The tree has moved from ${commit} to ${head()}.`);
}

function run(command: string) {
  console.log(`node ${command}`);
  const startMs = performance.now();
  const { status } = spawnSync(process.execPath, command.split(' '), { stdio: 'inherit' });
  // A result says nothing about the commit if the tree has changed meanwhile.
  expectSameTree();
  const seconds = (performance.now() - startMs) / 1000;
  noteRun({ commit, command, hasPassed: status === 0, seconds });
  if (status !== 0) throw new Error(`This step has failed: node ${command}`);
}

function simulate({ first, seeds }: SoakOptions) {
  for (let done = 0; done < seeds; done += seedsPerStep) {
    const count = Math.min(seedsPerStep, seeds - done);
    simulations(first + done, count).forEach(run);
    passed.seeds = done + count;
    console.log(`${passed.seeds} of ${seeds} seeds have passed.`);
  }
}

/**
 * Every step runs at least once. A step that has begun runs to its end, because only its end shows
 * whether something is lost.
 */
function runProcesses(steps: Step[], { minutes, seed, isShort }: SoakOptions) {
  if (steps.includes('upgrade')) run(`tools/check/build-revision.ts ${previousRelease().commit}`);
  const startMs = Date.now();
  const minutesSoFar = () => (Date.now() - startMs) / 60_000;
  for (let i = 0; i < steps.length || minutesSoFar() < minutes; i++) {
    const step = at(steps, i % steps.length);
    roundOf(seed + Math.floor(i / steps.length), isShort)[step].forEach(run);
    passed[step] = (passed[step] ?? 0) + 1;
    passed.minutes = minutesSoFar().toFixed(1);
  }
}

try {
  const options = parseSoakOptions();
  const { first, seed, isShort } = options;
  Object.assign(passed, { first, seeds: 0, seed, minutes: 0 }, isShort && { short: true });
  expectSameTree();
  console.log(`Soak of commit ${commit}, on Node.js ${process.versions.node}.`);
  simulate(options);
  const steps = options.steps.filter((step) => step !== 'model');
  if (options.minutes > 0 && options.steps.includes('model')) {
    run(modelSearch(isShort));
    passed.model = 1;
  }
  if (options.minutes > 0 && steps.length > 0) runProcesses(steps, options);
  for (const type of options.memory) {
    run(memoryTest(type, seed));
    passed.memory = [...(passed.memory ?? []), type];
  }
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}
console.log(describeCounts({ soak: process.exitCode ? 'failed' : 'passed', commit, ...passed }));
