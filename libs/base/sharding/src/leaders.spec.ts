import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { ClusterMap, ShardMember, ShardRecord } from './cluster-map.ts';
import { nextHandOver } from './rebalancing.ts';
import { foundingMap } from './placement.ts';
import { machinesUpTo } from './testing/machines.ts';

/** @param choices which member leads each shard */
function elected(
  machines: number,
  choices: readonly number[],
  health: ShardMember['health'],
): ClusterMap {
  const map = foundingMap(machinesUpTo(machines), choices.length, 3);
  const shards = map.shards.map((record, shard) => ({
    ...record,
    leader: record.members[choices[shard] ?? 0]?.id ?? null,
    members: record.members.map((member) => ({ ...member, health })),
  }));
  return { ...map, shards };
}

it('hand-overs come to an end, and spread the leaders evenly', async () => {
  const elections = fc.array(fc.nat(2), { minLength: 2, maxLength: 40, size: 'max' });
  await fc.assert(
    fc.property(fc.integer({ min: 3, max: 12 }), elections, (machines, choices) => {
      let map = elected(machines, choices, 'steady');
      for (let count = 0, next = nextHandOver(map); next !== null; next = nextHandOver(map)) {
        expect(++count).toBeLessThanOrEqual(2 * choices.length);
        const record = { ...(map.shards[next.shard] as ShardRecord), leader: next.to };
        map = { ...map, shards: map.shards.with(next.shard, record) };
      }
      const loads = map.machines.map(
        ({ id }) => map.shards.filter(({ leader }) => leader === id).length,
      );
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(1);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

it('a member that has only just returned gets no leadership', () => {
  expect(nextHandOver(elected(3, [0, 0, 0], 'up'))).toBeNull();
});
