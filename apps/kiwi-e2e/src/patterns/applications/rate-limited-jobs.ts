import { exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';
import { clockSlackMs } from '../driver/timing.ts';
import { JobQueue } from './job-queue.ts';

const windows = 5;
const windowMs = 500;

/** All workers of BullMQ together start a fifth of the waiting jobs in each window. */
export const rateLimitedJobs: Pattern = async (clients) => {
  const queue = await JobQueue.open(clients);
  const jobs = clients.load.requests / 20;
  const max = jobs / windows;
  await queue.producers.run(jobs, (producer) => producer.add('limited', {}));
  const beganMs = Date.now();
  await queue.startWorkers({ limiter: { max, duration: windowMs } });
  const outcomes = await queue.drained(jobs);
  const early = countOf(
    queue.runs,
    ({ startedMs }, i) => startedMs < beganMs + Math.floor(i / max) * (windowMs - clockSlackMs),
  );
  return [...outcomes, exactly('ahead of the limit', early, 0)];
};
