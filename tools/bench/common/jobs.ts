import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { times } from '../../common/lists.ts';
import { Recorder } from './recorder.ts';

const data = { to: 'someone@example.com', subject: 'Welcome', body: 'x'.repeat(100) };
/** The number of producers, and of the jobs that the worker takes at once. */
export const concurrency = 10;

/** A queue of BullMQ and its worker, whose jobs take no time. */
export class Jobs {
  #connection;
  #queue;
  #worker;

  constructor(port: number) {
    const connection = new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: null });
    this.#connection = connection;
    this.#queue = new Queue('emails', { connection });
    this.#worker = new Worker('emails', async () => 'sent', { connection, concurrency });
  }

  /** Adds jobs one by one, and resolves with their figures when all are completed. */
  async run(count: number) {
    const worker = this.#worker;
    const recorder = new Recorder();
    let added = 0;
    let completed = 0;
    const done = new Promise<void>((resolve, reject) => {
      worker.on('completed', (job) => {
        recorder.record(performance.now() - (Date.now() - job.timestamp));
        if (++completed === count) resolve();
      });
      worker.on('failed', (_, error) => reject(error)).on('error', reject);
    });
    const produce = async () => {
      while (added++ < count) await this.#queue.add('welcome', data, { removeOnComplete: 1000 });
    };
    await Promise.all([done, ...times(concurrency, produce)]);
    for (const event of ['completed', 'failed', 'error']) worker.removeAllListeners(event);
    return recorder.figures();
  }

  /** Waits for no reply, because the server may have ended. */
  async close() {
    this.#worker.on('error', () => undefined);
    await this.#worker.close(true);
    await this.#queue.close();
    this.#connection.disconnect();
  }
}
