import { expect, it } from '@jest/globals';
import { inSoak, needs } from '@kiwi/test-needs';
import { soakFeed } from './feed-soak.ts';

// The environment of RQ has redis-py.
const withRedisPy = needs(it, 'rq');

for (const shards of inSoak([1, 2], [2])) {
  withRedisPy(
    `ioredis, node-redis and redis-py miss and repeat nothing through a kill, with ${shards} shards`,
    async () => {
      const story: string[] = [];
      const { counts, faults } = await soakFeed({ kills: 1, shards }, (line) => story.push(line));
      const none = { missed: 0, repeated: 0, invented: 0, disordered: 0, divergent: 0 };
      expect({ ...faults, story }).toEqual({ ...none, story });
      expect(counts.reconnections).toBeGreaterThanOrEqual(3);
    },
    300_000,
  );
}
