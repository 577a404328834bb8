import { parseArgs } from 'node:util';
import { OracleServer } from '@kiwi/redis-oracle';
import { KiwiCluster } from './harness/kiwi-cluster.ts';
import { FollowTest } from './migration/follow-test.ts';
import { runReplicaTest } from './migration/replica-test.ts';

/**
 * A cluster that follows a busy redis-server while its leaders are killed:
 * `nx run kiwi-e2e:follow -- [--kills=10] [--writes-per-second=5000] [--seed=N]`. Ends with status
 * 1 if data differ, or were copied in full more than once. With `--reverse`, Redis follows.
 */
const { values } = parseArgs({
  // `nx run kiwi-e2e:follow -- --kills=3` may pass on the separator.
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: {
    kills: { type: 'string', default: '10' },
    'writes-per-second': { type: 'string', default: '5000' },
    reverse: { type: 'boolean', default: false },
    seed: { type: 'string', default: '1' },
  },
});
const options = {
  kills: Number(values.kills),
  writesPerSecond: Number(values['writes-per-second']),
  seed: Number(values.seed),
};
if (!Object.values(options).every((value) => value > 0)) {
  throw new RangeError('all options must be positive numbers');
}

const redisOptions = { 'enable-debug-command': 'yes', 'repl-diskless-sync-delay': '0' };
const cluster = await KiwiCluster.start(3, ['--enable-debug-command=yes']);
const redis = await OracleServer.start(redisOptions, {
  program: 'redis-server-7.2',
  release: '7.2.4',
});
const stop = () => Promise.all([cluster.destroy(), redis.stop()]);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => void stop().then(() => process.exit(130)));
}
try {
  const result = values.reverse
    ? await runReplicaTest(cluster, redis, options)
    : await new FollowTest(cluster, redis, options).run((line) => console.log(line));
  console.log(
    Object.entries(result)
      .map(([name, value]) => `${name}=${value}`)
      .join(' '),
  );
  process.exitCode = result.divergent === 0 && result.fullSyncs === 1 ? 0 : 1;
} finally {
  await stop();
}
process.exit();
