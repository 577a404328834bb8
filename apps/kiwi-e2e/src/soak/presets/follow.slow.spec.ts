import { it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { soak } from '../soak.ts';

needs(it, 'redis-server-7.2')(
  'a cluster follows a busy Redis through a lost connection and a lost leader with one full sync',
  async () => {
    await soak(['--preset=follow', '--rounds=1', '--writes-per-second=1000', '--seed=5']);
  },
);
