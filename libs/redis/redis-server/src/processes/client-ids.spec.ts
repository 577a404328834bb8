import { describe, expect, it } from '@jest/globals';
import { clientIds, ownersOf } from './client-ids.ts';

const startMs = Date.UTC(2030, 0, 1);
const own = { machine: 2, shard: 0 };

function idsOf(startedMs: number, count: number): number[] {
  return Array.from({ length: count }, clientIds(own, startedMs));
}

describe('client ids', () => {
  it.each([2_000, 50_000])('do not repeat after a restart, at %i connections a second', (rate) => {
    const ids = [...idsOf(startMs, rate), ...idsOf(startMs + 1_000, rate)];
    expect(new Set(ids).size).toBe(ids.length);
  });

  it('name their process, and have at most the 15 digits that Kiwi 1.2 accepts', () => {
    for (let year = 2030; year < 2130; year++) {
      const [id = 0] = idsOf(Date.UTC(year, 0, 1), 1);
      expect(String(id)).toMatch(/^\d{7,15}$/);
      expect(ownersOf([id], [{ machine: 1, shard: 0 }, { machine: 1002, shard: 0 }, own])).toEqual([
        own,
      ]);
    }
  });
});
