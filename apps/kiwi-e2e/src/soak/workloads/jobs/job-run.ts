import { sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { FlowProducer, Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { isSharded, pinnedDatabase, report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';

const childrenPerFlow = 4;
const addedAtOnce = 250;
const repeatedRuns = 20;
const workers = 8;
const faultEveryMs = 10_000;
const timeoutMs = 600_000;

/**
 * Runs BullMQ with plain, delayed and prioritised jobs, a job scheduler, flows, and a queue with a
 * rate limit. Every job must complete.
 */
export class JobRun implements Clients {
  isBusy = true;
  readonly #stage: Stage;
  readonly #connections: Redis[] = [];
  /** How often each job ran. It runs again if the connection of its worker breaks meanwhile. */
  readonly #runs = new Map<string, number>();
  #done: Promise<void> = Promise.resolve();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get operations(): number {
    return this.#runs.size;
  }

  async start(): Promise<void> {
    this.#done = this.#run()
      .catch(this.#stage.fail)
      .finally(() => (this.isBusy = false));
  }

  /** Faults come sooner on a fast machine, where the jobs would be done before the first. */
  async working(): Promise<void> {
    const endMs = Date.now() + faultEveryMs;
    const enough = this.operations + this.#stage.plan.jobs / 2;
    while (this.isBusy && Date.now() < endMs && this.operations < enough) await sleep(20);
  }

  aim = (_: number, leader: KiwiProcess) => [leader];
  whileDown = () => sleep(2000);
  finish = () => this.#done;
  stop = async () => this.#connections.forEach((connection) => connection.disconnect());

  async #run(): Promise<void> {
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
        : new Worker('mixed', run, options);
      return worker.on('error', () => undefined);
    });
    const queue = new Queue('mixed', { connection: this.#connect(0) });
    const limited = new Queue('limited', { connection: this.#connect(1) });
    const expected = await this.#add(this.#stage.plan.jobs, queue, limited);
    const countOf = async (state: 'completed' | 'failed'): Promise<number> =>
      (await queue.getJobCountByTypes(state)) + (await limited.getJobCountByTypes(state));
    await waitUntil(
      () => `${expected} jobs are completed, ${this.#runs.size} ran`,
      async () => (await countOf('completed')) >= expected,
      timeoutMs,
    );
    const repeated = [...this.#runs.values()].filter((runs) => runs > 1).length;
    const violations = {
      surplus: (await countOf('completed')) - expected,
      failed: await countOf('failed'),
    };
    report(this.#stage, 'jobs', { expected, repeated }, violations);
    await Promise.all([...started, queue, limited].map((one) => one.close()));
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
          queueName: 'mixed',
          data: { n },
          opts: { jobId: `child-${i}-${n}` },
        };
      });
      await flows.add({
        name: 'parent',
        queueName: 'mixed',
        children,
        opts: { jobId: `parent-${i}` },
      });
      added += addedAtOnce + 10 + childrenPerFlow + 1;
    }
    await flows.close();
    return added;
  }

  #connect(i: number): Redis {
    const { port } = this.#stage.cluster.node(i % this.#stage.plan.nodes);
    const db = isSharded(this.#stage) ? pinnedDatabase : 0;
    const connection = new Redis(port, '127.0.0.1', { db, maxRetriesPerRequest: null });
    connection.on('error', () => undefined);
    this.#connections.push(connection);
    return connection;
  }
}
