import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { votersOf } from './cluster-map.ts';
import { foundingMap, Placement, plannedMoves, strandedShards } from './placement.ts';
import { machinesUpTo } from './testing/machines.ts';

const upTo = (max: number, min = 1) => fc.integer({ min, max });

it('a grown cluster ends with full shards, and loads that differ by one at most', async () => {
  await fc.assert(
    fc.property(upTo(24), upTo(6), upTo(6, 0), upTo(5), (shards, founders, added, replicas) => {
      const founded = foundingMap(machinesUpTo(founders), shards, replicas);
      expect(plannedMoves(founded)).toEqual([]);
      const machines = machinesUpTo(founders + added);
      const placement = new Placement({ ...founded, machines });
      placement.improve();
      const loads = machines.map(
        ({ id }) => placement.voters.flat().filter((one) => one === id).length,
      );
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(1);
      for (const voters of placement.voters)
        expect(new Set(voters).size).toBe(Math.min(replicas, machines.length));
    }),
    { seed: 1 },
  );
});

it('no move puts two voters of a shard into one zone', async () => {
  await fc.assert(
    fc.property(upTo(16), upTo(9), upTo(5, 3), (shards, added, zones) => {
      const map = {
        ...foundingMap(machinesUpTo(3, zones), shards, 3),
        machines: machinesUpTo(3 + added, zones),
      };
      const placement = new Placement(map);
      for (const move of plannedMoves(map)) {
        placement.apply(move);
        expect(new Set(placement.voters[move.shard]?.map((id) => id % zones)).size).toBe(3);
      }
    }),
    { seed: 1 },
  );
});

it('a machine can leave only if another one may take its place', () => {
  const founded = foundingMap(machinesUpTo(4, 3), 2, 3);
  const without = (id: number) => ({
    ...founded,
    machines: founded.machines.map((one) => ({ ...one, isLeaving: one.id === id })),
  });
  expect(plannedMoves(without(4))).toEqual([{ shard: 1, from: 4, to: 1 }]);
  expect([strandedShards(without(4)), strandedShards(without(2))]).toEqual([[], [0, 1]]);
});

it('founders of all releases must agree on the first placement', () => {
  expect(foundingMap(machinesUpTo(5), 3, 3).shards.map(votersOf)).toEqual([
    [1, 2, 3],
    [1, 4, 5],
    [2, 3, 4],
  ]);
});
