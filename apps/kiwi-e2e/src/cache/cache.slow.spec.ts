import { expect, it } from '@jest/globals';
import { runCacheTest } from './cache-test.ts';

it('an LRU cache of mixed values beside stalled clients takes every write within its memory', async () => {
  const { facts, fault } = await runCacheTest(10, 1);
  expect(fault).toBeNull();
  expect(facts.evictedKeys).toBeGreaterThan(0);
}, 300_000);
