import { expect, it } from '@jest/globals';
import { rebalanceTest } from './rebalance-test.ts';

it('shards move under load while machines are killed, and clients elsewhere notice nothing', async () => {
  const result = await rebalanceTest({ shards: 2, added: 1, seed: 1 }, () => undefined);
  expect(result).toMatchObject({ errors: [], lost: [], divergent: [] });
  expect(result.acknowledged).toBeGreaterThan(100);
  expect(result.kills).toBeGreaterThanOrEqual(2);
}, 400_000);
