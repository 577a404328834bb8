// Measures one client without a pipeline on three nodes: npm run bench -- one-client.
// See options.mjs for the options.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { processorSeconds } from '../common/processor-time.mjs';
import { runBenchmark, stopBenchmark } from '../common/redis-benchmark.mjs';
import { renderTable } from '../common/report.mjs';
import { median } from '../common/statistics.mjs';
import { buildServer } from '../../cluster/kiwi-node.mjs';
import { help, parseOptions } from './options.mjs';

const commands = ['set', 'get'];
const data = { valueBytes: 100, keys: 1000 };
/** By name: the heading, and the digits after the point. */
const figures = {
  p50Ms: ['p50 ms', 3],
  p99Ms: ['p99 ms', 3],
  rps: ['requests/s', 0],
  processorUs: ['processor µs', 1],
};

/** Clean-up functions, also run on Ctrl-C; last in, first out. */
const cleanups = [];

async function main() {
  const options = parseOptions(process.argv.slice(2));
  if (options.help) return void process.stdout.write(help);
  if (options.build) buildServer();
  // In the repository and not in /tmp, which may be in memory, because a SET waits for the disk.
  mkdirSync('bench-results', { recursive: true });
  const directory = mkdtempSync(resolve('bench-results', 'tmp-'));
  cleanups.push(() => rmSync(directory, { recursive: true, force: true }));
  const roots = { this: new URL('../../../', import.meta.url) };
  if (options.against !== null) roots.other = pathToFileURL(`${resolve(options.against)}/`);
  const clusters = [];
  for (const [name, root] of Object.entries(roots))
    clusters.push({ name, ...(await startCluster(root, join(directory, name), options)) });
  for (let round = 0; round < options.rounds; round++) {
    const order = round % 2 === 0 ? clusters : clusters.toReversed();
    for (const command of commands)
      for (const cluster of order)
        cluster.runs[command].push(await measure(cluster, command, options));
  }
  report(clusters, options);
}

/** Each checkout starts its own nodes. */
async function startCluster(root, directory, options) {
  const { startThreeNodes } = await import(new URL('tools/bench/common/servers.mjs', root));
  const server = await startThreeNodes(directory, [options.target, 'spread']);
  cleanups.push(() => server.stop());
  await server.ready();
  const cluster = {
    portsOfTarget: server.targets[`three-${options.target}`],
    nodes: (await server.targets['three-spread']()).map((port) => ({ port })),
    runs: Object.fromEntries(commands.map((command) => [command, []])),
  };
  for (const command of commands)
    await measure(cluster, command, { ...options, requests: options.warmUp });
  return cluster;
}

async function measure({ portsOfTarget, nodes }, command, { requests, clients, depth }) {
  const [port] = await portsOfTarget();
  const before = processorSeconds(nodes);
  const run = await runBenchmark({ port, command, requests, clients, depth, ...data });
  return { ...run, processorUs: ((processorSeconds(nodes) - before) * 1e6) / requests };
}

function report(clusters, { target, clients, depth, rounds }) {
  const [own, other] = clusters;
  const row = (title, cell) => [title, ...Object.keys(figures).map(cell)];
  const rows = commands.flatMap((command) => {
    const medians = clusters.map(({ name, runs }) =>
      row(`${command.toUpperCase()}, ${name} checkout`, (figure) =>
        median(runs[command].map((run) => run[figure])).toFixed(figures[figure][1]),
      ),
    );
    if (other === undefined) return medians;
    const ratios = (figure) =>
      own.runs[command].map((run, round) => run[figure] / other.runs[command][round][figure]);
    const title = `${command.toUpperCase()}, ratio`;
    return [...medians, row(title, (figure) => median(ratios(figure)).toFixed(2))];
  });
  process.stdout.write(
    `Clients: ${clients}, pipeline: ${depth}, on a ${target} of three nodes. Medians of ${rounds} rounds.\n` +
      'Processor time is per request, in all nodes. Ratios are taken within each round.\n\n' +
      renderTable([row('', (figure) => figures[figure][0]), ...rows]),
  );
}

async function cleanUp() {
  stopBenchmark();
  while (cleanups.length > 0) await cleanups.pop()();
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(signal, async () => {
    await cleanUp();
    process.exit(130);
  });
}

try {
  await main();
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
} finally {
  await cleanUp();
}
