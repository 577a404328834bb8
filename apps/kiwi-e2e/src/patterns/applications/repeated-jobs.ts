import type { Pattern } from '../driver/pattern.ts';
import { JobQueue } from './job-queue.ts';

const repeats = { every: 250, limit: 5 };

/** Each job scheduler of BullMQ runs its job five times. */
export const repeatedJobs: Pattern = async (clients) => {
  const queue = await JobQueue.open(clients);
  const schedulers = clients.load.requests / 40;
  await queue.producers.run(schedulers, (producer, i) =>
    producer.upsertJobScheduler(`scheduler-${i}`, repeats),
  );
  await queue.startWorkers();
  return queue.drained(schedulers * repeats.limit);
};
