// The command `nx run machine-simulation:large-cluster`. The README describes its flags.
import { parseArgs } from 'node:util';
import { wholeNumber } from '@kiwi/simulation';
import { doubleShards } from './scenarios/large-cluster.ts';
import { violationOf } from './scenarios/run-scenario.ts';

const { values } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: {
    machines: { type: 'string', default: '30' },
    shards: { type: 'string', default: '32' },
    trace: { type: 'boolean', default: false },
  },
});
const machines = wholeNumber('machines', values.machines);
const shards = wholeNumber('shards', values.shards);
if (machines === 0 || shards === 0 || shards % 2 === 1)
  throw new RangeError('--machines must be at least 1, and --shards an even number from 2 on');
const violation = await violationOf({
  machines,
  shards: shards / 2,
  onLine: values.trace ? console.log : undefined,
  play: (stage) => doubleShards(stage, console.log),
});
console.log(violation ?? `machines=${machines} shards=${shards} violations=0`);
process.exitCode = violation === null ? 0 : 1;
