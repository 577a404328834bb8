import { runCommands } from '../common/command-load.ts';
import type { Jobs } from '../common/jobs.ts';
import { preload } from '../common/preload.ts';
import { grouped } from '../common/program.ts';
import { fillQueues, pushesAndPops } from '../common/queues.ts';
import type { Figures } from '../common/recorder.ts';
import { runBenchmark } from '../common/redis-benchmark.ts';
import { rows } from '../datasets/rows.ts';
import { loadLimiter } from './limiter.ts';

const million = 1_000_000;
const valueBytes = 100;
const pipelined = 16;

export interface Stage {
  port: number;
  clients: number;
  /** Multiplies the keys and requests. */
  scale: number;
  /** Measures a part of the load. */
  phase(name: string, run: () => Promise<Figures>): Promise<void>;
  /** Waits until the server has finished what came before. */
  rest(): Promise<unknown>;
}

export type LoadName = keyof typeof loads;

export const loads = {
  async set(trial) {
    const requests = grouped(million * trial.scale);
    for (const which of ['first', 'second', 'third']) {
      await builtIn(trial, 'set', million, { name: `${which} ${requests}` });
    }
  },
  'set-no-pipeline': (trial) => builtIn(trial, 'set', million, { depth: 1 }),
  async get(trial) {
    await preload({ port: trial.port, keys: Math.ceil(million * trial.scale), valueBytes });
    await trial.rest();
    await builtIn(trial, 'get', 5 * million);
  },
  async queue(trial) {
    await builtIn(trial, 'lpush', 2 * million);
    await builtIn(trial, 'rpop', 2 * million);
  },
  async 'queues-apart'({ port, clients, scale, phase, rest }) {
    await fillQueues(port);
    await rest();
    const count = Math.ceil(2 * million * scale);
    await phase('RPUSH and LPOP', () =>
      runCommands({ port, commandsOf: pushesAndPops, clients, depth: pipelined, count }),
    );
  },
  mixed: (trial) => mixed(trial, 3 * million, pipelined),
  'mixed-no-pipeline': (trial) => mixed(trial, million / 2, 1),
  async limiter(trial) {
    const command = await loadLimiter(trial.port);
    await builtIn(trial, command, million, { name: 'calls', keys: 100_000 });
  },
  bullmq: ({ port, scale, phase }) =>
    withJobs(port, async (jobs) => {
      const count = Math.ceil(8_000 * scale);
      await phase('first 400 jobs', () => jobs.run(400));
      await phase(`next ${grouped(count)}`, () => jobs.run(count));
    }),
  /** V8 still compiles during the first tens of thousands of jobs, which are not measured. */
  'bullmq-warm': ({ port, scale, phase, rest }) =>
    withJobs(port, async (jobs) => {
      const count = Math.ceil(10_000 * scale);
      await jobs.run(3 * count);
      await rest();
      await phase(`jobs after ${grouped(3 * count)}`, () => jobs.run(count));
    }),
  /** Every trial measures the start, so this one has nothing more to do. */
  start: () => undefined,
} satisfies Record<string, (stage: Stage) => unknown>;

/** Runs a command with redis-benchmark, by default on a million random keys or elements. */
function builtIn(
  { port, clients, scale, phase }: Stage,
  command: string | string[],
  count: number,
  how: { name?: string; depth?: number; keys?: number } = {},
) {
  const { name = String(command).toUpperCase(), depth = pipelined } = how;
  const keys = Math.ceil((how.keys ?? million) * scale);
  // redis-benchmark sends only whole pipelines.
  const requests = depth * Math.ceil((count * scale) / depth);
  return phase(name, () =>
    runBenchmark({ port, command, depth, requests, clients, valueBytes, keys }),
  );
}

async function withJobs(port: number, use: (jobs: Jobs) => Promise<void>) {
  // Only these loads pay for loading the package.
  const { Jobs } = await import('../common/jobs.ts');
  const jobs = new Jobs(port);
  try {
    await use(jobs);
  } finally {
    await jobs.close();
  }
}

/** Sessions, counters, queues and leaderboards. */
async function mixed({ port, clients, scale, phase }: Stage, writes: number, depth: number) {
  const dataset = rows.mixed[1].scaled(scale);
  const count = Math.ceil(writes * scale);
  await phase('fill', () => dataset.fill(port));
  await phase('writes', () =>
    runCommands({ port, commandsOf: dataset.writes, clients, depth, count }),
  );
}
