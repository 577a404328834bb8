import type { QueueKind } from '../queue-kind.ts';
import { pathOf, runProducer, runWorker } from './program.ts';

const pauseMs = 100;

export const sidekiq: QueueKind = {
  name: 'sidekiq',
  workers: 3,
  pauseMs,
  take: /brpop/i,
  queues: ['queue:default'],
  records: ['retry', 'dead'],
  retries: true,
  work: (place) => runWorker(pathOf('sidekiq'), ['--require', './sidekiq_jobs.rb'], place),
  produce: (place, prefix) =>
    runProducer([pathOf('ruby'), 'sidekiq_jobs.rb'], place, { prefix, pauseMs }),
};
