import { parseArgs } from 'node:util';
import { killChildren } from '@kiwi/test-cluster';
import { fillCluster } from './fill/fill-test.ts';
import {
  describeCounts,
  exitAtSignals,
  programArguments,
  wholeNumber,
} from './harness/command-line.ts';

/**
 * The fill test: `nx run kiwi-e2e:fill -- [--first=1] [--seeds=200] [--memory-mib=2048]`. Exits
 * with status 1 if a seed has failed.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: {
    first: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '200' },
    'memory-mib': { type: 'string' },
  },
});
const first = wholeNumber('first', values.first);
const seeds = wholeNumber('seeds', values.seeds);
const memory = values['memory-mib'];
const dataMebibytes = memory === undefined ? null : wholeNumber('memory-mib', memory);
exitAtSignals(killChildren);

let failures = 0;
for (let seed = first; seed < first + seeds; seed++) {
  const startMs = Date.now();
  const { facts, fault } = await fillCluster(seed, dataMebibytes);
  const line = describeCounts({ ...facts, seconds: Math.round((Date.now() - startMs) / 1000) });
  console.log(fault === null ? line : `${line} FAILED: ${fault}`);
  if (fault !== null) failures++;
}
console.log(describeCounts({ first, seeds, failures }));
process.exit(failures > 0 ? 1 : 0);
