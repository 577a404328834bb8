// Measures latency at a fixed rate: npm run bench -- latency.
import { join } from 'node:path';
import { at, namesOf } from '../../common/lists.ts';
import { Deployment } from '../common/deployment.ts';
import { preload } from '../common/preload.ts';
import { runProgram, say } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { median } from '../common/statistics.ts';
import { runOpenLoad } from './open-load.ts';
import type { OpenLoad } from './open-load.ts';

const percentiles = [50, 99, 99.9];
/** Before the first round, so that the code is compiled. */
const warmUpSeconds = 3;
const deployments = {
  redis: (folder: string) => Deployment.redis(folder),
  one: (folder: string, flags: string[]) => Deployment.kiwi(folder, 1, flags),
  three: (folder: string, flags: string[]) => Deployment.kiwi(folder, 3, flags),
};

const definition = {
  command: 'bench -- latency',
  summary: 'Sends SETs at a fixed rate. The time of a request counts from when it was due.',
  numbers: {
    rate: [5000, 1, 1e6, 'SETs per second'],
    seconds: [10, 1, 3600, 'length of a round'],
    rounds: [5, 1, 1000, 'rounds; medians are taken over them'],
    clients: [50, 1, 10_000, 'connections'],
    'value-bytes': [100, 1, 1e8, 'size of a value'],
    keys: [100_000, 1, 1e9, 'keys, which are written before'],
  },
  lists: { only: [namesOf(deployments), 'servers', ['three']] },
} as const;

interface Round {
  /** For each of the percentiles. */
  ms: number[];
  maxMs: number;
}

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const rows = [];
  for (const target of options.only) {
    const rounds = [];
    const deployment = await deployments[target](join(directory, target), options.nodeFlags);
    cleanup(() => deployment.kill());
    await deployment.start();
    const { port } = await deployment.leader();
    const load = { ...options, port, valueBytes: options['value-bytes'] };
    await preload(load);
    await measure({ ...load, seconds: warmUpSeconds });
    for (let round = 1; round <= options.rounds; round++) {
      const figures = await measure(load);
      rounds.push(figures);
      say(`round ${round}  ${target.padEnd(6)} ${describe(figures)}`);
    }
    await deployment.kill();
    rows.push([target, ...mediansOf(rounds)]);
  }
  const head = ['', ...percentiles.map((percentile) => `p${percentile} ms`), 'longest ms'];
  say(`\nSET at ${options.rate}/s, ${options.clients} clients.\n${renderTable([head, ...rows])}`);
});

async function measure(options: OpenLoad): Promise<Round> {
  const histogram = await runOpenLoad(options);
  const ms = percentiles.map((percentile) => histogram.percentile(percentile) / 1000);
  return { ms, maxMs: histogram.max / 1000 };
}

function mediansOf(rounds: Round[]) {
  const columns = percentiles.map((_, i) => median(rounds.map(({ ms }) => at(ms, i))));
  return [...columns, median(rounds.map(({ maxMs }) => maxMs))].map((value) => value.toFixed(2));
}

function describe({ ms, maxMs }: Round) {
  const texts = percentiles.map((percentile, i) => `p${percentile} ${at(ms, i).toFixed(2)}`);
  return `${texts.join('  ')}  longest ${maxMs.toFixed(1)} ms`;
}
