import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { crossedBoundary, drawAge } from './age.ts';

describe('drawAge', () => {
  it('draws no age, one within reach below each boundary, or that of ten years', () => {
    const random = new SeededRandom(1);
    const ages = Array.from({ length: 200 }, () => drawAge(random, { tenYears: 1e13, reach: 2 }));
    const below = [2 ** 21, 2 ** 31, 2 ** 32].flatMap((boundary) => [boundary - 2, boundary - 1]);
    expect(new Set(ages)).toEqual(new Set([0, ...below, 1e13 + 1, 1e13 + 2]));
  });
});

describe('crossedBoundary', () => {
  it('names the boundary that a counter has reached from below', () => {
    expect(crossedBoundary(2 ** 31 - 1, 2 ** 31)).toBe(2 ** 31);
    expect(crossedBoundary(2 ** 31 - 9, 2 ** 31 - 1)).toBeNull();
    expect(crossedBoundary(2 ** 31, 2 ** 31 + 9)).toBeNull();
  });
});
