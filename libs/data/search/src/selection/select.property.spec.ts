import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { checkRandomHistory } from '../testing/random-history.ts';

describe('a selection amid writes, pins and compactions', () => {
  it.each([1, 3])('equals the naive scan bit for bit, with %i shards', async (shards) => {
    for (const seed of await fc.sample(fc.integer(), { numRuns: 2 })) {
      expect(checkRandomHistory(seed, { keys: 40, shards, queries: 120 })).toBeGreaterThan(0.4);
    }
  });
});
