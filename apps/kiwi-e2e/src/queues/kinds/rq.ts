import type { QueueKind } from '../queue-kind.ts';
import { pathOf, pythonOf, runProducer, runWorker, urlOf } from './program.ts';

/** A worker forks for every job, so it is slower than the others. */
const pauseMs = 400;

export const rq: QueueKind = {
  name: 'rq',
  workers: 3,
  pauseMs,
  take: /lmove/i,
  queues: ['rq:queue:default'],
  // RQ moves the jobs of the first two to the third when it finds them abandoned.
  records: ['rq:queue:default:intermediate', 'rq:wip:default', 'rq:failed:default'],
  retries: true,
  work: (place) => runWorker(pathOf('rq'), ['worker', '--url', urlOf(place)], place),
  produce: (place, prefix) =>
    runProducer([pythonOf('rq'), 'rq_jobs.py'], place, { prefix, pauseMs }),
};
