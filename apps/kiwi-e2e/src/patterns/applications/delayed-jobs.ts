import { exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';
import { JobQueue } from './job-queue.ts';

/** Waiting workers of BullMQ run each delayed job once, and not before its time. */
export const delayedJobs: Pattern = async (clients) => {
  const queue = await JobQueue.open(clients);
  await queue.startWorkers();
  const jobs = clients.load.requests / 10;
  await queue.producers.run(jobs, (producer, i) => {
    const delay = 100 * (1 + (i % 10));
    return producer.add('delayed', { dueMs: Date.now() + delay }, { delay });
  });
  const outcomes = await queue.drained(jobs);
  const early = countOf(queue.runs, ({ job, startedMs }) => startedMs < job.data.dueMs);
  return [...outcomes, exactly('early', early, 0)];
};
