import { parseArgs } from 'node:util';
import { killChildren } from '@kiwi/test-cluster';
import { runCacheTest } from './cache/cache-test.ts';
import {
  describeCounts,
  exitAtSignals,
  programArguments,
  wholeNumber,
} from './harness/command-line.ts';

/**
 * The cache test: `nx run kiwi-e2e:cache -- [--seconds=600] [--seed=1]`. Exits with status 1 after
 * a fault.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: { seconds: { type: 'string', default: '600' }, seed: { type: 'string', default: '1' } },
});
const seconds = wholeNumber('seconds', values.seconds);
const seed = wholeNumber('seed', values.seed);
exitAtSignals(killChildren);

const { facts, fault } = await runCacheTest(seconds, seed);
const line = describeCounts({ seconds, seed, ...facts });
console.log(fault === null ? line : `${line} FAILED: ${fault}`);
process.exit(fault === null ? 0 : 1);
