import { describe, expect, it } from '@jest/globals';
import { violationOf } from './run-scenario.ts';
import { expiryListener } from './cases/script-counts.ts';

describe('an expiry listener as in Redisson', () => {
  it.each([
    { machines: 1, shards: 1 },
    { machines: 3, shards: 1 },
    { machines: 4, shards: 2 },
  ])('gets every event from $machines machines with $shards shards', async (layout) => {
    expect(await violationOf({ ...expiryListener, ...layout })).toBeNull();
  });
});
