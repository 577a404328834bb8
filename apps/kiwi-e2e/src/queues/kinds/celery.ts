import type { QueueKind } from '../queue-kind.ts';
import { pathOf, pythonOf, runProducer, runWorker } from './program.ts';

const pauseMs = 200;

export const celery: QueueKind = {
  name: 'celery',
  workers: 3,
  pauseMs,
  take: /brpop/i,
  queues: ['celery'],
  // Celery returns these jobs to the queue after an hour.
  records: ['unacked'],
  retries: true,
  work: (place) => {
    // Workers on one host need different names.
    const args = ['--app', 'celery_jobs', 'worker', '--hostname', `worker-${place.port}`];
    return runWorker(pathOf('celery'), args, place);
  },
  produce: (place, prefix) =>
    runProducer([pythonOf('celery'), 'celery_jobs.py'], place, { prefix, pauseMs }),
};
