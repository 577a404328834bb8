// Measures what checkpoints add to the latency: npm run bench -- checkpoints.
import { createHistogram } from 'node:perf_hooks';
import type { Histogram } from 'node:perf_hooks';
import { at } from '../../common/lists.ts';
import { after, repeating, runCommands } from '../common/command-load.ts';
import { frame, keyOf, randomBelow } from '../common/commands.ts';
import { Deployment } from '../common/deployment.ts';
import { preload } from '../common/preload.ts';
import { grouped, runProgram, say } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { infoField } from '../common/request.ts';
import type { Server } from '../common/server.ts';
import { runOpenLoad } from './open-load.ts';
import type { OpenLoad } from './open-load.ts';

const percentiles = [50, 99, 99.9];
const roundSeconds = 2;

const definition = {
  command: 'bench -- checkpoints',
  summary:
    'Sends SETs at a share of the highest rate, until every node has made its checkpoints. It\n' +
    'compares the whole run with the rounds in which no node wrote one. A checkpoint may take five\n' +
    'minutes to become due; "-- --checkpoint-interval-ms=30000" makes the run shorter and harder.',
  numbers: {
    share: [0.25, 0.01, 1, 'share of the highest rate'],
    checkpoints: [1, 1, 1000, 'checkpoints of each node'],
    nodes: [3, 1, 9, 'members'],
    clients: [50, 1, 10_000, 'connections'],
    'value-bytes': [100, 1, 1e8, 'size of a value'],
    keys: [1_000_000, 1, 1e9, 'keys, which are written before'],
  },
} as const;

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const deployment = await Deployment.kiwi(directory, options.nodes, options.nodeFlags);
  cleanup(() => deployment.kill());
  await deployment.start();
  const { port } = await deployment.leader();
  const load = { ...options, port, valueBytes: options['value-bytes'] };
  await preload(load);
  await deployment.rest();
  const rate = options.share * (await highestRate(load));
  say(`SET at ${grouped(rate)}/s, ${options.clients} clients, ${grouped(options.keys)} keys.`);
  const histograms = await measure(deployment, { ...load, rate, seconds: roundSeconds });
  if (histograms.without.count === 0) throw new Error('No round was free of checkpoints.');
  const tailOf = (histogram: Histogram) => histogram.percentile(99.9);
  const rows = Object.entries(histograms).map(([name, histogram]) => [
    `${name} checkpoints`,
    grouped(histogram.count),
    ...percentiles.map((one) => (histogram.percentile(one) / 1000).toFixed(2)),
    (tailOf(histogram) / tailOf(histograms.without)).toFixed(2),
  ]);
  const head = ['', 'requests', ...percentiles.map((one) => `p${one} ms`), 'ratio of p99.9'];
  say(renderTable([head, ...rows]));
});

/** The first round lets the servers compile their code. */
async function highestRate({
  port,
  clients,
  keys,
  valueBytes,
}: Omit<OpenLoad, 'rate' | 'seconds'>) {
  const value = 'x'.repeat(valueBytes);
  const commandsOf = repeating(() => [frame('SET', keyOf(randomBelow(keys)), value)]);
  const run = () =>
    runCommands({ port, commandsOf, clients, depth: 1, isOver: after(roundSeconds) });
  await run();
  return (await run()).rate;
}

async function measure({ servers }: Deployment, load: OpenLoad & { checkpoints: number }) {
  const histograms = {
    without: createHistogram(),
    with: createHistogram(),
    during: createHistogram(),
  };
  const look = () => Promise.all(servers.map(checkpointsOf));
  const first = await look();
  let before = first;
  while (before.some(({ ended }, i) => ended < at(first, i).begun + load.checkpoints)) {
    const histogram = await runOpenLoad(load);
    const now = await look();
    const isFree = now.every(({ begun }, i) => begun === at(before, i).ended);
    histograms.with.add(histogram);
    histograms[isFree ? 'without' : 'during'].add(histogram);
    before = now;
  }
  return histograms;
}

async function checkpointsOf(server: Server) {
  const isSaving = await server.isSaving();
  const ended = Number(await infoField(server.port, 'rdb_saves'));
  return { ended, begun: ended + Number(isSaving) };
}
