import { describe, expect, test } from '@jest/globals';
import {
  amountScale,
  areaPath,
  bytesScale,
  latencyScale,
  latestOf,
  linePath,
  stacked,
} from './chart-paths.ts';

describe('scales', () => {
  test.each([
    [amountScale, 0, 1],
    [amountScale, 3, 5],
    [amountScale, 1_700, 2_000],
    [amountScale, 6_000, 10_000],
    [bytesScale, 1_500_000, 2 * 1024 ** 2],
    [bytesScale, 700 * 1024 ** 2, 1000 * 1024 ** 2],
    [latencyScale, 0, 1],
    [latencyScale, 42, 100],
  ])('%o ends above %d at %d', (scaleOf, largest, top) => {
    expect(scaleOf(largest).top).toBeCloseTo(top);
    expect(scaleOf(largest).height(top)).toBeCloseTo(1);
  });

  test('latencies have the same height for each power of ten', () => {
    const { height } = latencyScale(100);
    expect([0, 0.1, 1, 10, 100].map(height)).toEqual(
      [0, 0, 1 / 3, 2 / 3, 1].map((value) => expect.closeTo(value)),
    );
  });
});

test('a value that is long gone is not the present one', () => {
  expect(latestOf([1, 2, null])).toBe(2);
  expect(latestOf([1, ...new Array<null>(10).fill(null)])).toBeNull();
});

describe('paths', () => {
  const scale = amountScale(10);

  test('are interrupted where there is nothing', () => {
    expect(linePath([null, 0, 5, null, 10], scale)).toBe('M1 1.000L2 0.500M4 0.000h.5');
    expect(areaPath([0, 5, null], scale)).toBe('M0 1L0 1.000L1 0.500V1Z');
  });

  test('of amounts lie on top of each other', () => {
    const layers = stacked([
      [1, null, 2],
      [3, 4, 5],
    ]);
    expect(layers).toEqual([
      [1, null, 2],
      [4, 4, 7],
    ]);
  });
});
