import { describe, expect, it } from '@jest/globals';
import { compared } from './cells.ts';

describe('a published comparison', () => {
  it.each([
    ['313,317', '395,485 in memory (0.93x)', '395,485 in memory (0.79x)'],
    ['0.198 ms', '0.193 ms in Kvrocks (0.92x)', '0.193 ms in Kvrocks (1.03x)'],
    ['0.298 ms', '287.0 ms in Kvrocks (0.00x)', '287.0 ms in Kvrocks (0.0010x)'],
    ['8.4 µs', '7.0 µs (1.14)', '7.0 µs (1.20x)'],
    ['1,200,000', '600,000', '600,000 (2.00x)'],
    ['318 MB', '', ''],
  ])('of "%s" with "%s" prints "%s"', (own, other, expected) => {
    expect(compared([own, other])).toEqual([own, expected]);
  });

  it('refuses a cell without a figure', () => {
    expect(() => compared(['FAILED', '12 ms'])).toThrow('"FAILED"');
  });
});
