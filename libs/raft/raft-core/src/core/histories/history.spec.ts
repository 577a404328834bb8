import { describe, expect, it } from '@jest/globals';
import { TestCore } from '../testing/test-core.ts';
import type { Leadership } from '../types.ts';
import { leadershipsMax } from './history.ts';

/** Whether a node that has committed two entries of term 1 takes this list for another history. */
function isFork(leaderships: readonly Leadership[]): boolean {
  const test = new TestCore({ log: [1, 1], commitIndex: 2 });
  const history = { commitIndex: 0, commitTerm: 0, leaderships, leadershipId: 0 };
  const expects = { origin: 0, directory: 0, heldIndex: 0, heldTerm: 0, history };
  test.receive('b', { type: 'heartbeat', term: 900, commitIndex: 0, round: 1, expects });
  return (test.core.status.forks ?? []).length > 0;
}

describe("A peer's history", () => {
  const contradicting = { term: 2, index: 2, id: 7 };
  const later = (length: number) =>
    Array.from({ length }, (_, n) => ({ term: 3 + n, index: 3 + n, id: 8 + n }));

  it('is compared as far back as Kiwi keeps leaderships', () => {
    expect(isFork(later(leadershipsMax))).toBe(false);
    expect(isFork([contradicting, ...later(leadershipsMax - 1)])).toBe(true);
  });

  it('is compared no further back, so its length cannot occupy the node', () => {
    expect(isFork([contradicting, ...later(leadershipsMax)])).toBe(false);
  });
});
