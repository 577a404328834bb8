import { parseArgs } from 'node:util';
import { killChildren } from '@kiwi/test-cluster';
import { testMemory } from './bounded-memory/memory-test.ts';
import { valueTypes } from './bounded-memory/values.ts';
import { programArguments, wholeNumber } from './harness/command-line.ts';

/**
 * The memory test: `nx run kiwi-e2e:memory -- [--types=hash,list] [--only=PATTERN] [--jobs=3]`.
 * `--turn=2` tries other forms. Exits with status 1 if a command has ended a node.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: {
    types: { type: 'string' },
    only: { type: 'string', default: '' },
    turn: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '3' },
  },
});
const types = valueTypes.filter((type) => values.types?.split(',').includes(type) ?? true);
if (types.length === 0) throw new RangeError(`--types takes some of ${valueTypes.join(',')}`);
const jobs = Number(values.jobs);
if (!Number.isInteger(jobs) || jobs < 1) throw new RangeError('--jobs takes a positive integer');

// The test cleans up at an exit, which a signal would skip.
process.on('exit', () => void killChildren());
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(130));

const turn = wholeNumber('turn', values.turn);
const only = new RegExp(values.only);
const failures = await testMemory({ types, only, turn, jobs, log: console.log });
console.log([...failures, `failures=${failures.length}`].join('\n'));
process.exit(failures.length === 0 ? 0 : 1);
