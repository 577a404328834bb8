import { expect, it } from '@jest/globals';
import { soak } from '../soak.ts';

it('shards move under load while machines are killed, and clients elsewhere see no error', async () => {
  const args = ['--preset=rebalance', '--shards=2', '--added=1', '--seed=1'];
  const { writes, rounds: kills = 0, lostWatches = 0 } = await soak(args);
  expect(writes).toBeGreaterThan(100);
  expect(kills).toBeGreaterThanOrEqual(2);
  // Each of five writers may lose one at each kill, and at each of the two moves on both machines.
  expect(lostWatches).toBeLessThanOrEqual(5 * (kills + 4));
});
