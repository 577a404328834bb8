import { describe, expect, it } from '@jest/globals';
import { inSoak } from '@kiwi/test-needs';
import * as fc from 'fast-check';
import { checkRandomHistory } from '../testing/random-history.ts';

describe('a selection amid writes, pins and compactions', () => {
  it('equals the naive scan in an index so large that each of them takes many steps', async () => {
    for (const seed of await fc.sample(fc.integer(), { numRuns: inSoak(4, 1) })) {
      const size = { keys: inSoak(6000, 2500), shards: 1, queries: inSoak(40, 16) };
      expect(checkRandomHistory(seed, size)).toBeGreaterThan(0.3);
    }
  });

  it('equals the naive scan in many small histories', async () => {
    const seeds = await fc.sample(fc.integer(), { numRuns: inSoak(100, 6) });
    for (const [i, seed] of seeds.entries()) {
      const size = { keys: 10 + 30 * (i % 3), shards: 1 + (i % 4), queries: 500 };
      expect(checkRandomHistory(seed, size)).toBeGreaterThan(0.3);
    }
  });
});
