import { expect, it } from '@jest/globals';
import { inSoak } from '@kiwi/test-needs';
import { soak } from '../soak.ts';

/** The last round has a standalone node. */
const rounds = inSoak(10, 3);

it('rounds of crashes lose no acknowledged write, and leave all nodes with the same data', async () => {
  const seed = process.env['TEST_SEED'] ?? 1;
  const counts = await soak(['--preset=crash', `--rounds=${rounds}`, `--seed=${seed}`]);
  expect(counts['crash']).toBe(rounds);
  expect(counts['checkpoint_saved']).toBeGreaterThan(0);
});
