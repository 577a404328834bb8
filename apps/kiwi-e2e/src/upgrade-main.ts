import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { messageOf } from '@kiwi/kernel';
import { killChildren } from '@kiwi/test-cluster';
import { root } from './docs/repository-files.ts';
import {
  describeCounts,
  exitAtSignals,
  programArguments,
  wholeNumber,
} from './harness/command-line.ts';
import { previousRelease } from './releases/release-list.ts';
import { UpgradeTest } from './upgrade/upgrade-test.ts';

/**
 * A rolling upgrade under load from the previous release, which it builds from git:
 * `nx run kiwi-e2e:upgrade -- [--shards=4] [--seed=N]`. Exits with status 1 at the first fault.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: {
    shards: { type: 'string', default: '1' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 1e9)) },
  },
});
const [shards, seed] = [wholeNumber('shards', values.shards), wholeNumber('seed', values.seed)];
const { number, commit } = previousRelease();
console.log(describeCounts({ from: number, commit, shards, seed }));

const built = execFileSync(process.execPath, ['tools/check/build-revision.mjs', commit], {
  cwd: root,
  encoding: 'utf8',
  stdio: ['ignore', 'pipe', 'inherit'],
});
const previousProgram = built.trimEnd().split('\n').at(-1) as string;

exitAtSignals(killChildren);
try {
  const totals = await UpgradeTest.run({ previousProgram, shards, seed }, console.log);
  console.log(describeCounts({ ...totals, lost: 0, divergent: 0 }));
  process.exit(0);
} catch (error) {
  console.log(messageOf(error));
  process.exit(1);
}
