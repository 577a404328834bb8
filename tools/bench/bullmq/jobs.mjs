import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';

const data = { to: 'someone@example.com', subject: 'Welcome', body: 'x'.repeat(100) };

/** A queue of BullMQ and its worker, whose jobs take no time. */
export class Jobs {
  #connection;
  #queue;
  #worker;
  #concurrency;

  /** @param concurrency the number of producers, and of the jobs that the worker takes at once */
  constructor(port, concurrency) {
    const connection = new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: null });
    this.#connection = connection;
    this.#concurrency = concurrency;
    this.#queue = new Queue('emails', { connection });
    this.#worker = new Worker('emails', async () => 'sent', { connection, concurrency });
  }

  /** Adds jobs one by one, and resolves when all are completed. */
  async run(count) {
    const worker = this.#worker;
    let [added, completed] = [0, 0];
    const done = new Promise((resolve, reject) => {
      worker.on('completed', () => ++completed === count && resolve());
      worker.on('failed', (_, error) => reject(error)).on('error', reject);
    });
    const produce = async () => {
      while (added++ < count) await this.#queue.add('welcome', data, { removeOnComplete: 1000 });
    };
    await Promise.all([done, ...Array.from({ length: this.#concurrency }, produce)]);
    for (const event of ['completed', 'failed', 'error']) worker.removeAllListeners(event);
  }

  async close() {
    await this.#worker.close();
    await this.#queue.close();
    this.#connection.disconnect();
  }
}
