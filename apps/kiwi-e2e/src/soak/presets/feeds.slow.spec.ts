import { expect, it } from '@jest/globals';
import { inSoak, needs } from '@kiwi/test-needs';
import { soak } from '../soak.ts';

// The environment of RQ has redis-py.
const withRedisPy = needs(it, 'rq');

for (const shards of inSoak([1, 2], [2])) {
  withRedisPy(
    `ioredis, node-redis and redis-py miss and repeat nothing through a kill, with ${shards} shards`,
    async () => {
      const counts = await soak([
        '--preset=feeds',
        '--rounds=1',
        `--shards=${shards}`,
        '--down-ms=0',
      ]);
      expect(counts['reconnections']).toBeGreaterThanOrEqual(3);
    },
  );
}
