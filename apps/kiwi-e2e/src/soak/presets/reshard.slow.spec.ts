import { it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { soak } from '../soak.ts';

// The environment of RQ has redis-py.
needs(it, 'rq')(
  'a cluster without shards gets two while a machine is killed, and no client loses or repeats anything',
  async () => {
    await soak([
      '--preset=reshard',
      '--shards=1,2',
      '--rounds=1',
      '--keys=20000',
      '--seed=1',
      '--queues=bullmq',
      '--pushers=plain-1,plain-2,plain-3,ioredis,redis-py',
    ]);
  },
);
