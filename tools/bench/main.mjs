// The entry point of all benchmarks: npm run bench -- <name> [options].

/** By name: the program and what it measures. Each program explains its options with --help. */
const benchmarks = {
  sustained: ['sustained/main.mjs', 'lasting loads, beside Redis and other builds (default)'],
  gate: ['sustained/gate.mjs', 'fails if a load costs a tenth more than in the previous release'],
  figures: ['figures/main.mjs', 'measures and rewrites the figures of docs/performance.md'],
  latency: ['latency/main.mjs', 'latency of SETs at a fixed rate'],
  'large-values': ['large-values/main.mjs', 'how long large values delay other clients'],
  shards: ['shards/main.mjs', 'processor time per command with shards, direct and forwarded'],
  idle: ['idle/main.mjs', 'processor time and memory of processes that have nothing to do'],
  json: ['json/main.mjs', 'one field of a JSON document, beside a hash and Kvrocks'],
  feeds: ['feeds/main.mjs', 'what a change feed costs its writers and readers'],
  datasets: ['datasets/main.mjs', 'memory and restart with real data, beside redis-server'],
  failover: ['failover/main.mjs', 'how long writes pause when the leader dies'],
  restart: ['operation/restart.mjs', 'how long a node takes to serve again'],
  join: ['operation/join.mjs', 'how long a new node takes to join a loaded cluster'],
  import: ['operation/import.mjs', 'how fast a node loads an RDB file'],
  export: ['operation/export.mjs', 'the cost of an export and a full sync under full load'],
  disk: ['disk/main.mjs', 'data larger than memory, beside Kvrocks'],
  'disk-usage': ['operation/disk-usage.mjs', 'disk usage of a node whose data is overwritten'],
  elements: ['memory/main.mjs', 'memory per element of each type, beside redis-server'],
  connections: ['memory/limits.mjs', 'memory that idle, slow and greedy clients take'],
  micro: ['micro/main.mjs', "each part of a command's path in isolation"],
  library: ['library.mjs', 'the figures in the README of one library'],
};

const [first] = process.argv.slice(2);
const isNamed = first !== undefined && !first.startsWith('-');
const name = isNamed ? first : 'sustained';
const benchmark = Object.hasOwn(benchmarks, name) ? benchmarks[name] : null;

if (!isNamed && process.argv.includes('--help')) {
  const rows = Object.entries(benchmarks).map(([key, [, what]]) => `  ${key.padEnd(13)} ${what}`);
  process.stdout.write(`npm run bench -- [name] [options]\n\n${rows.join('\n')}\n\n`);
}
if (benchmark === null) {
  process.stderr.write(
    `There is no benchmark "${name}". Names: ${Object.keys(benchmarks).join(', ')}\n`,
  );
  process.exitCode = 1;
} else {
  // Programs read their options from here, without their own name.
  if (isNamed) process.argv.splice(2, 1);
  await import(`./${benchmark[0]}`);
}
