import { expect, it } from '@jest/globals';
import { allShards, shardOfSlot, shardsMax, slotsOf } from './slots.ts';

it('every number of shards divides all slots without gaps', () => {
  for (let count = 1; count <= shardsMax; count++) {
    const ranges = allShards(count).map((index) => slotsOf({ index, count }));
    expect([...ranges.map(({ first }) => first), 16384]).toEqual([
      0,
      ...ranges.map(({ last }) => last + 1),
    ]);
    expect(ranges.map(({ first }) => shardOfSlot(first, count))).toEqual(allShards(count));
    expect(ranges.map(({ last }) => shardOfSlot(last, count))).toEqual(allShards(count));
  }
});
