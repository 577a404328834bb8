import { expect, it } from '@jest/globals';
import { machinesOf, votersOf } from '@kiwi/sharding';
import { ShardedWorld } from './sharded-world.ts';

const seeds = Array.from({ length: Number(process.env['SHARD_SEEDS'] ?? 4) }, (_, i) => i + 1);

it.each(seeds)('three machines grow to six and shrink back under faults (seed %i)', (seed) => {
  const world = new ShardedWorld(seed, 4, 6);
  const loads = () => {
    const voters = world.map.shards.flatMap(votersOf);
    return machinesOf(world.map).map(({ id }) => voters.filter((one) => one === id).length);
  };

  for (const id of [4, 5, 6]) world.announce(id, false);
  world.runWithFaults(300);
  world.settle();
  expect(loads()).toEqual([2, 2, 2, 2, 2, 2]);

  for (const id of [4, 5, 6]) world.announce(id, true);
  world.runWithFaults(300);
  expect(world.settle()).toBeGreaterThan(300);
  expect(loads()).toEqual([4, 4, 4]);
  expect(world.retirements).toBeGreaterThanOrEqual(12);
});
