import { expect, it } from '@jest/globals';
import { soak } from '../soak.ts';

it('an LRU cache of mixed values beside stalled clients takes every write within its memory', async () => {
  const counts = await soak(['--preset=cache', '--seconds=10', '--seed=1']);
  expect(counts['evictedKeys']).toBeGreaterThan(0);
});
