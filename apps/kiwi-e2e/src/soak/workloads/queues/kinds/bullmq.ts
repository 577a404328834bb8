import { Queue, Worker } from 'bullmq';
import type { Place, QueueKind } from '../queue-kind.ts';
import { pushNext, repeat } from '../queue-kind.ts';

const pauseMs = 100;

const optionsFor = ({ port, database }: Place) => ({
  connection: { host: '127.0.0.1', port, db: database },
});

export const bullmq: QueueKind = {
  name: 'bullmq',
  workers: 3,
  pauseMs,
  // A worker waits for a marker, and then takes the job with a script.
  take: /bzpopmin|eval/i,
  // An active job whose worker has not received it returns within about a minute.
  queues: ['bull:jobs:wait', 'bull:jobs:active'],
  records: ['bull:jobs:failed'],
  retries: true,

  work(place) {
    const { reports } = place;
    const worker = new Worker(
      'jobs',
      async (job) => reports.completed(job.name),
      optionsFor(place),
    );
    worker.on('error', (error) => reports.printed(String(error)));
    return { stop: () => worker.close(true) };
  },

  produce(place, prefix) {
    const queue = new Queue('jobs', optionsFor(place));
    queue.on('error', (error) => place.reports.printed(String(error)));
    const push = (job: string): Promise<unknown> => queue.add(job, {}, { jobId: job });
    return repeat(pushNext(push, { ...place, prefix, pauseMs }), () => queue.close());
  },
};
