import { expect, it } from '@jest/globals';
import { testMemory } from './memory-test.ts';

// `nx run kiwi-e2e:memory` runs all trials.
it('a node with the smallest heap survives writes, replies and expiry that exceed it', async () => {
  const only = /^HSET .*many, pipeline|^HGETALL .*many, multi|of fields \(many/;
  expect(
    await testMemory({ types: ['hash'], only, turn: 1, jobs: 1, log: () => undefined }),
  ).toEqual([]);
});
