// The entry point of all benchmarks: npm run bench -- <name> [options].
import { build } from '../cluster/build.ts';

/** By name: the program and what it measures. Each program explains its options with --help. */
const benchmarks: Record<string, [program: string, what: string]> = {
  compare: ['compare/main.ts', 'everyday commands, beside Redis or other builds (default)'],
  gate: ['compare/gate.ts', 'fails if Kiwi is clearly slower than the previous release'],
  sustained: ['sustained/main.ts', 'lasting loads on millions of keys, with their latencies'],
  figures: ['figures/main.ts', 'measures and rewrites the tables and charts in the docs'],
  network: ['network/main.ts', 'three nodes with delays between them, beside etcd and Redis'],
  floor: ['floor/main.ts', 'CPU time per SET, beside a bare Node.js server'],
  latency: ['latency/main.ts', 'latency of SETs at a fixed rate'],
  checkpoints: ['latency/checkpoints.ts', 'what checkpoints add to that latency'],
  shards: ['shards/main.ts', 'CPU time per command with shards, direct and forwarded'],
  ceiling: ['shards/ceiling.ts', 'what shards could give plain clients with enough cores'],
  standby: ['standby/main.ts', 'what standbys cost, and how long a switchover and a failover take'],
  threads: ['threads/main.ts', 'CPU time per command with I/O threads, and of an idle node'],
  reshard: ['reshard/main.ts', 'from two shards to four under load, beside Redis and Valkey'],
  feeds: ['feeds/main.ts', 'what a change feed costs its writers and readers'],
  search: ['search/main.ts', 'vector queries and indexes, beside Redis and faiss'],
  datasets: ['datasets/main.ts', 'memory and restart with real data, beside redis-server'],
  expiry: ['expiry/main.ts', 'how fast many keys with one expiry time go, and who waits for it'],
  waiters: ['waiters/main.ts', 'CPU time of 200 and 2,000 blocked clients, beside Redis'],
  failover: ['failover/main.ts', 'how long writes pause when the leader dies'],
  backup: ['backup/main.ts', 'memory, pauses and requests of a leader beside a long backup'],
  disk: ['disk/main.ts', 'data larger than memory, beside Kvrocks'],
  replica: ['replica/main.ts', '@kiwi/replica beside hashicorp/raft and PySyncObj'],
  micro: ['micro/main.ts', "each part of a command's path in isolation"],
  transport: [
    '../../libs/raft/raft-transport/bench/round-trips.mjs',
    'round trips between two members',
  ],
};

const [first] = process.argv.slice(2);
const isNamed = first !== undefined && !first.startsWith('-');
const name = isNamed ? first : 'compare';
const benchmark = Object.hasOwn(benchmarks, name) ? benchmarks[name] : undefined;

if (!isNamed && process.argv.includes('--help')) {
  const rows = Object.entries(benchmarks).map(([key, [, what]]) => `  ${key.padEnd(13)} ${what}`);
  process.stdout.write(`npm run bench -- [name] [options]\n\n${rows.join('\n')}\n\n`);
}
if (benchmark === undefined) {
  process.stderr.write(
    `There is no benchmark "${name}". Names: ${Object.keys(benchmarks).join(', ')}\n`,
  );
  process.exitCode = 1;
} else {
  // Programs read their options from here, without their own name.
  if (isNamed) process.argv.splice(2, 1);
  build();
  await import(`./${benchmark[0]}`);
}
