import { sleep } from '@kiwi/test-cluster';
import { Queue, Worker } from 'bullmq';
import type { Job, WorkerOptions } from 'bullmq';
import type { Redis } from 'ioredis';
import type { Clients } from '../driver/clients.ts';
import { exactly } from '../driver/pattern.ts';
import type { Outcome } from '../driver/pattern.ts';
import type { Pool } from '../driver/pool.ts';

const name = 'jobs';
const workersMax = 5;
const concurrencyMax = 50;
/** No lock of a job expires on a slow machine, and no idle worker polls for a missed wake-up. */
const patient = { lockDuration: 600_000, drainDelay: 600 };

/** A queue of BullMQ, with a producer on each connection of the load. */
export class JobQueue {
  readonly producers: Pool<Queue>;
  /** The jobs in the order of their starts. BullMQ takes its times from `Date.now()`. */
  readonly runs: { readonly job: Job; readonly startedMs: number }[] = [];
  readonly #clients: Clients;
  #error: Error | null = null;

  private constructor(clients: Clients, connections: Pool<Redis>) {
    this.#clients = clients;
    this.producers = connections.map((connection) => {
      const queue = new Queue(name, { connection, prefix: clients.key(name) });
      clients.atEnd(() => queue.close());
      return queue.on('error', (error) => (this.#error ??= error));
    });
  }

  static async open(clients: Clients): Promise<JobQueue> {
    return new JobQueue(clients, await clients.ioredis());
  }

  async startWorkers(options: Pick<WorkerOptions, 'limiter'> = {}): Promise<void> {
    const clients = this.#clients;
    const { connections, depth } = clients.load;
    const record = async (job: Job) => void this.runs.push({ job, startedMs: Date.now() });
    for (let i = 0; i < Math.min(connections, workersMax); i++) {
      const worker = new Worker(name, record, {
        // BullMQ requires that a worker's commands are retried forever.
        connection: await clients.connect({ maxRetriesPerRequest: null }),
        prefix: clients.key(name),
        concurrency: Math.min(depth, concurrencyMax),
        ...patient,
        ...options,
      });
      worker.on('error', (error) => (this.#error ??= error));
      clients.atEnd(() => worker.close(true));
    }
  }

  /** Waits until the queue is empty. Each of the expected jobs must have run once by then. */
  async drained(expected: number): Promise<Outcome[]> {
    const queue = this.producers.first;
    while ((await queue.getJobCountByTypes('waiting', 'delayed', 'active')) > 0) {
      if (this.#error !== null) throw this.#error;
      await sleep(100);
    }
    return [
      exactly('jobs run', this.runs.length, expected),
      exactly('different jobs', new Set(this.runs.map(({ job }) => job.id)).size, expected),
      exactly('completed', await queue.getCompletedCount(), expected),
    ];
  }
}
