import { parseArgs } from 'node:util';
import { killChildren } from '@kiwi/test-cluster';
import { exitAtSignals, programArguments } from './harness/command-line.ts';
import { rebalanceTest } from './shards/rebalance-test.ts';

/**
 * Grows three machines with four shards to six and back, while machines are killed:
 * `nx run kiwi-e2e:rebalance [-- --seed=N]`. Exits with status 1 after any error or difference.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: { seed: { type: 'string', default: String(Math.floor(Math.random() * 1e9)) } },
});

process.on('exit', () => void killChildren());
exitAtSignals();

console.log(`seed=${values.seed}`);
const options = { shards: 4, added: 3, seed: Number(values.seed) };
const { acknowledged, kills, lostWatches, errors, lost, divergent } = await rebalanceTest(
  options,
  console.log,
);
const faults = new Set([...errors, ...lost, ...divergent]);
for (const fault of [...faults].slice(0, 30)) console.log(fault);
console.log(
  `acknowledged=${acknowledged} kills=${kills} lost_watches=${lostWatches} errors=${errors.length} lost=${lost.length} divergent=${divergent.length}`,
);
process.exitCode = faults.size === 0 ? 0 : 1;
