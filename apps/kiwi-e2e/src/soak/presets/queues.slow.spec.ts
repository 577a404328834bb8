import { it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { soak } from '../soak.ts';

needs(
  it,
  'celery',
  'rq',
  'ruby',
  'sidekiq',
)(
  'BullMQ, Sidekiq, Celery, RQ and BRPOP survive a rolling restart, and lose no job that is pushed after the leader was killed',
  async () => {
    await soak(['--preset=queues', '--rounds=1', '--seed=1']);
  },
);
