import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { Deadlines } from './deadlines.ts';

describe('the deadlines of an index', () => {
  it('always begin with the earliest, and take no memory when none is left', () => {
    const random = new SeededRandom(1);
    const deadlines = new Deadlines();
    const model = new Map<string, number>();
    for (let i = 0; i < 2000; i++) {
      const key = `k${random.uint32() % 100}`;
      const timeMs = random.next() < 0.2 ? Infinity : random.uint32() % 500;
      deadlines.set(key, timeMs);
      model.set(key, timeMs);
      expect(deadlines.firstMs).toBe(Math.min(...model.values()));
    }
    const expected = [...model.values()].filter(Number.isFinite).sort((a, b) => a - b);
    expect(expected.map(() => model.get(deadlines.takeFirst()))).toEqual(expected);
    expect([deadlines.firstMs, deadlines.bytes]).toEqual([Infinity, 0]);
  });
});
