import { sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { FlowProducer, Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';

const childrenPerFlow = 4;
const addedAtOnce = 250;
const repeatedRuns = 20;

export interface JobQueueOptions {
  readonly jobs: number;
  readonly workers: number;
  /** Time between two kills of the leader. */
  readonly killEveryMs: number;
  readonly timeoutMs: number;
}

export interface JobQueueResult {
  readonly completed: number;
  readonly expected: number;
  readonly failed: number;
  /** Jobs that ran more than once, because the connection of their worker broke meanwhile. */
  readonly repeated: number;
  readonly kills: number;
}

/**
 * Runs BullMQ on a cluster whose leader is killed again and again: plain, delayed and prioritised
 * jobs, a job scheduler, flows, and a queue with a rate limit. Every job must complete.
 */
export class JobQueueTest {
  readonly #cluster: KiwiCluster;
  readonly #options: JobQueueOptions;
  readonly #connections: Redis[] = [];
  /** How often each job ran. */
  readonly #runs = new Map<string, number>();
  #kills = 0;

  constructor(cluster: KiwiCluster, options: JobQueueOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  async run(report: (line: string) => void): Promise<JobQueueResult> {
    const { jobs, workers, timeoutMs } = this.#options;
    const run = async (job: { queueName: string; id?: string }): Promise<void> => {
      const name = `${job.queueName}:${job.id ?? ''}`;
      this.#runs.set(name, (this.#runs.get(name) ?? 0) + 1);
    };
    const started = Array.from({ length: workers }, (_, i) => {
      const isLimited = i === 0;
      const limiter = { max: 100, duration: 1000 };
      const options = { connection: this.#connect(i), concurrency: 10 };
      const worker = isLimited
        ? new Worker('limited', run, { ...options, limiter })
        : new Worker('jobs', run, options);
      return worker.on('error', () => undefined);
    });
    const ended = new AbortController();
    const killing = this.#killLeaders(ended.signal);
    const queue = new Queue('jobs', { connection: this.#connect(0) });
    const limited = new Queue('limited', { connection: this.#connect(1) });
    const expected = await this.#add(jobs, queue, limited);
    const countOf = async (state: 'completed' | 'failed'): Promise<number> =>
      (await queue.getJobCountByTypes(state)) + (await limited.getJobCountByTypes(state));
    const reports = setInterval(() => report(`${this.#runs.size} of ${expected} jobs ran`), 5000);
    try {
      await waitUntil(
        () => `${expected} jobs are completed, ${this.#runs.size} ran`,
        async () => (await countOf('completed')) >= expected,
        timeoutMs,
      );
    } finally {
      clearInterval(reports);
      ended.abort();
      await killing;
    }
    const result = {
      completed: await countOf('completed'),
      expected,
      failed: await countOf('failed'),
      repeated: [...this.#runs.values()].filter((runs) => runs > 1).length,
      kills: this.#kills,
    };
    await Promise.all([...started, queue, limited].map((one) => one.close()));
    for (const connection of this.#connections) connection.disconnect();
    return result;
  }

  /**
   * Adds jobs of all kinds, and returns their number. They have their own ids, because ioredis
   * repeats a command whose node dies. A job that was added twice could hide a lost one.
   */
  async #add(jobs: number, queue: Queue, limited: Queue): Promise<number> {
    const flows = new FlowProducer({ connection: this.#connect(2) });
    await queue.upsertJobScheduler('tick', { every: 100, limit: repeatedRuns }, { name: 'tick' });
    let added = repeatedRuns;
    for (let i = 0; added < jobs + repeatedRuns; i += addedAtOnce) {
      const names = Array.from({ length: addedAtOnce }, (_, j) => i + j);
      await queue.addBulk(
        names.map((n) => ({
          name: 'job',
          data: { n },
          opts: { jobId: `job-${n}`, ...[{ delay: n % 2000 }, { priority: 1 + (n % 10) }][n % 3] },
        })),
      );
      await limited.addBulk(
        names
          .slice(0, 10)
          .map((n) => ({ name: 'limited', data: { n }, opts: { jobId: `limited-${n}` } })),
      );
      const children = Array.from({ length: childrenPerFlow }, (_, n) => {
        return {
          name: 'child',
          queueName: 'jobs',
          data: { n },
          opts: { jobId: `child-${i}-${n}` },
        };
      });
      await flows.add({
        name: 'parent',
        queueName: 'jobs',
        children,
        opts: { jobId: `parent-${i}` },
      });
      added += addedAtOnce + 10 + childrenPerFlow + 1;
    }
    await flows.close();
    return added;
  }

  async #killLeaders(signal: AbortSignal): Promise<void> {
    const { killEveryMs } = this.#options;
    while (!signal.aborted) {
      await sleep(killEveryMs);
      if (signal.aborted) return;
      const leader = await this.#cluster.leader(60_000);
      await leader.kill();
      this.#kills++;
      await sleep(2000);
      leader.launch();
      await leader.ready(60_000);
    }
  }

  #connect(i: number): Redis {
    const { port } = this.#cluster.node(i % this.#cluster.nodes.length);
    const connection = new Redis(port, '127.0.0.1', { maxRetriesPerRequest: null });
    connection.on('error', () => undefined);
    this.#connections.push(connection);
    return connection;
  }
}
