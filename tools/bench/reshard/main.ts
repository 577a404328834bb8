// From two shards to four under load, beside Redis and Valkey: npm run bench -- reshard.
import { join } from 'node:path';
import { keySlot } from '@kiwi/keyspace';
import { at, namesOf } from '../../common/lists.ts';
import { withClient } from '../common/client.ts';
import { fill } from '../common/command-load.ts';
import { frame, keyOf, valueOf } from '../common/commands.ts';
import type { OptionsOf } from '../common/options.ts';
import { memoryOfDescendants } from '../common/processes.ts';
import { grouped, pause, runProgram, say, seconds } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { sum } from '../common/statistics.ts';
import { ClusterLoad, valueBytes } from './cluster-load.ts';
import { clusters } from './clusters.ts';
import type { Cluster } from './clusters.ts';

const definition = {
  command: 'bench -- reshard',
  summary:
    'Moves half of the keys from two shards to two new ones, while the cluster client of ioredis\n' +
    'sends SETs and GETs. Each shard is one process that syncs every write. Redis and Valkey move\n' +
    'whole slots, with CLUSTER MIGRATION and CLUSTER MIGRATESLOTS.',
  numbers: {
    keys: [1_000_000, 1_000, 100_000_000, `keys with values of ${valueBytes} bytes`],
    clients: [20, 0, 1_000, 'commands in flight'],
    seconds: [5, 1, 600, 'duration of the load before the change, and after it'],
  },
  lists: { servers: [namesOf(clusters), 'the servers to measure'] },
} as const;

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const rows = [
    ['', 'Time', 'Keys/s', 'Rate before', 'During', 'After', 'Longest wait', 'Errors', 'Memory'],
  ];
  for (const name of options.servers) {
    const cluster = await clusters[name](join(directory, name), options.nodeFlags, cleanup);
    for (const [half, port] of cluster.ports.slice(0, 2).entries()) {
      const isOwn = (n: number) => keySlot(keyOf(n)) >> 13 === half;
      const framesOf = (n: number) =>
        isOwn(n) ? [frame('SET', keyOf(n), valueOf(n, valueBytes))] : [];
      await fill({ port, to: options.keys, framesOf });
    }
    await cluster.prepare?.();
    rows.push([cluster.name, ...(await measure(cluster, options))]);
    await cluster.stop();
  }
  say(`${grouped(options.keys)} keys. The wait is that during the change, and before it.\n`);
  say(`${renderTable(rows)}\n`);
});

async function measure(
  cluster: Cluster,
  { keys, clients, seconds: duration }: OptionsOf<typeof definition>,
) {
  const load = new ClusterLoad(at(cluster.ports, 0), keys, clients);
  const lasting = () => pause(duration * 1000);
  await load.during(lasting);
  const before = await load.during(lasting);
  const memory = [memoryOfDescendants()];
  const sampling = setInterval(() => memory.push(memoryOfDescendants()), 500);
  const during = await load.during(() => cluster.reshard()).finally(() => clearInterval(sampling));
  memory.push(memoryOfDescendants());
  const after = await load.during(lasting);
  await load.stop();
  const sizes = await Promise.all(
    cluster.ports.map((port) => withClient(port, (one) => one.dbsize())),
  );
  if (sum(sizes) !== keys) {
    throw new Error(`${cluster.name} has ${sizes.join(' + ')} keys, and not ${keys}.`);
  }
  return [
    seconds(during.ms),
    grouped((sum(sizes.slice(2)) * 1000) / during.ms),
    grouped(before.rate),
    ...[during, after].map(({ rate }) => (rate / (before.rate || 1)).toFixed(2)),
    `${during.longestMs.toFixed(0)} ms, ${before.longestMs.toFixed(0)} ms`,
    String(before.errors + during.errors + after.errors),
    (Math.max(...memory) / at(memory, 0)).toFixed(2),
  ];
}
