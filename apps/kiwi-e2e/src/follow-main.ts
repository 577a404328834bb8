import { parseArgs } from 'node:util';
import { followedRedis, newestRedis, newestValkey, OracleServer } from '@kiwi/redis-oracle';
import { KiwiCluster } from '@kiwi/test-cluster';
import { describeCounts, exitAtSignals, programArguments } from './harness/command-line.ts';
import { importFiles } from './migration/compared-data.ts';
import { FollowTest, runReplicaTest } from './migration/follow-test.ts';

/**
 * A cluster that follows a busy redis-server while its leaders are killed:
 * `nx run kiwi-e2e:follow -- [--kills=10] [--writes-per-second=5000] [--seed=N]`. Ends with status
 * 1 if data differ, or were copied in full more than once. With `--reverse`, Redis follows.
 * `--server=redis-server-8.8` or `valkey-server-9.1` chooses the server. With `--files`, its
 * append-only file and its RDB file are imported and compared at the end.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: {
    kills: { type: 'string', default: '10' },
    'writes-per-second': { type: 'string', default: '5000' },
    reverse: { type: 'boolean', default: false },
    server: { type: 'string', default: followedRedis.program },
    files: { type: 'boolean', default: false },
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

const server = [followedRedis, newestRedis, newestValkey].find(
  (one) => one.program === values.server,
);
if (server === undefined) throw new RangeError(`unknown server: ${values.server}`);

const redisOptions = {
  'enable-debug-command': 'yes',
  'repl-diskless-sync-delay': '0',
  'repl-backlog-size': '64mb',
  appendonly: values.files ? 'yes' : 'no',
};
const cluster = await KiwiCluster.start(3, ['--enable-debug-command=yes']);
const redis = await OracleServer.start(redisOptions, server);
const stop = () => Promise.all([cluster.destroy(), redis.stop()]);
exitAtSignals(stop);
try {
  const result = values.reverse
    ? await runReplicaTest(cluster, redis, options)
    : await new FollowTest(cluster, redis, { ...options, server: server.program }).run((line) =>
        console.log(line),
      );
  const failedImports = values.files ? await importFiles(cluster, redis, console.log) : 0;
  console.log(describeCounts({ ...result, ...(values.files && { failedImports }) }));
  process.exitCode = result.divergent + failedImports === 0 && result.fullSyncs === 1 ? 0 : 1;
} finally {
  await stop();
}
process.exit();
