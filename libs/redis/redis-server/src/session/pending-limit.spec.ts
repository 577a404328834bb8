import { expect, it } from '@jest/globals';
import { PendingLimit } from './pending-limit.ts';

/** How many operations may be in flight after many requests of this size with short replies. */
function limitAfter(limit: PendingLimit, requestBytes: number): number {
  for (let i = 0; i < 200; i++) {
    limit.dispatched(requestBytes);
    limit.learn(5, 0);
  }
  let pending = 0;
  while (!limit.isReached(pending)) pending++;
  return pending;
}

it('a connection has about 8 MiB of requests in flight at most', () => {
  const limit = new PendingLimit();
  expect(limitAfter(limit, 50_000)).toBe(168);
  expect(limitAfter(limit, 500_000_000)).toBe(9);
  expect(limitAfter(limit, 50)).toBe(16_384);
});
