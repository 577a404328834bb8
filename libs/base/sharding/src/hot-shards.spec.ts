import { describe, expect, it } from '@jest/globals';
import { hotShards } from './hot-shards.ts';

describe('hotShards', () => {
  it.each([
    ['one with three times the load of the others', [2_000, 6_000, 2_000, 1_000], [1]],
    ['two that would hide each other in a mean', [9_000, 100, 9_000, 100], [0, 2]],
    ['none under an even load', [50_000, 40_000, 60_000, 30_000], []],
    ['none because of one idle shard', [5_000, 5_000, 5_000, 0], []],
    ['none in a cluster that is almost idle', [999, 0, 0, 0], []],
    ['none because the load of others is unknown', [5_000, null, null, 4_000], []],
    ['none without another shard to compare it with', [5_000, null], []],
  ])('finds %s', (_, loads, hot) => {
    expect(hotShards(loads)).toEqual(hot);
  });
});
