import { parseArgs } from 'node:util';
import { KiwiCluster } from '@kiwi/test-cluster';
import { describeCounts, exitAtSignals, programArguments } from './harness/command-line.ts';
import { JobQueueTest } from './job-queue/job-queue-test.ts';

/**
 * BullMQ on three nodes whose leaders are killed: `nx run kiwi-e2e:job-queue -- [--jobs=10000]
 * [--workers=8] [--kill-every-s=10] [--timeout-s=600]`. Ends with status 1 if a job did not
 * complete.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: {
    jobs: { type: 'string', default: '10000' },
    workers: { type: 'string', default: '8' },
    'kill-every-s': { type: 'string', default: '10' },
    'timeout-s': { type: 'string', default: '600' },
  },
});
const options = {
  jobs: Number(values.jobs),
  workers: Number(values.workers),
  killEveryMs: Number(values['kill-every-s']) * 1000,
  timeoutMs: Number(values['timeout-s']) * 1000,
};
if (!Object.values(options).every((value) => value > 0)) {
  throw new RangeError('all options must be positive numbers');
}

const cluster = await KiwiCluster.start(3);
exitAtSignals(() => cluster.destroy());
try {
  const result = await new JobQueueTest(cluster, options).run((line) => console.log(line));
  console.log(describeCounts(result));
  process.exitCode = result.completed === result.expected && result.failed === 0 ? 0 : 1;
} finally {
  await cluster.destroy();
}
process.exit();
