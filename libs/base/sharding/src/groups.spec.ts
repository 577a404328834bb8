import { expect, it } from '@jest/globals';
import { hasSameLayout, isAsFounded, mergeMaps, withShard } from './cluster-map.ts';
import type { ClusterMap, ShardRecord } from './cluster-map.ts';
import { dueMemberOf, withGroups } from './groups.ts';
import { foundingOwnership } from './ownership.ts';
import { foundersFor, foundingMap, plannedMoves } from './placement.ts';
import { machinesUpTo } from './testing/machines.ts';

const founded = { ...foundingMap(machinesUpTo(3), 2, 3), clusterId: 'ours' };
const shrunk = withGroups(founded, { generation: 1, original: 1, later: [] });
const later = [{ generation: 2, founders: [1, 2, 3] }];
const regrown = withGroups(shrunk, { generation: 2, original: 1, later });

const changed = (map: ClusterMap, shard: number, news: Partial<ShardRecord>) =>
  withShard(map, shard, { ...(map.shards[shard] as ShardRecord), version: 9, ...news });

it('a stale map neither revives a retired group nor describes its successor', () => {
  const stale = changed(founded, 1, { term: 7, leader: 2 });
  for (const map of [shrunk, regrown]) {
    expect(mergeMaps(map, stale)).toBe(map);
    expect(mergeMaps(stale, map)).toEqual(map);
  }
});

it('a map with earlier groups still brings news of those that stay', () => {
  const stale = changed(founded, 0, { term: 7 });
  expect(mergeMaps(stale, regrown).shards.map(({ term }) => term)).toEqual([7, 0]);
  expect(mergeMaps(regrown, stale)).toEqual(mergeMaps(stale, regrown));
});

it('a later founding keeps what is known of the groups before it', () => {
  const more = [...later, { generation: 3, founders: [1] }];
  const map = withGroups(changed(regrown, 1, { term: 7 }), {
    generation: 3,
    original: 1,
    later: more,
  });
  expect(map.shards.map(({ term }) => term)).toEqual([0, 7, 0]);
  expect(withGroups(map, { generation: 2, original: 1, later })).toBe(map);
});

it('the id of a member rises with each retirement and founding of its group', () => {
  const idsOf = (shard: number) =>
    [founded, shrunk, regrown].map((map) => dueMemberOf(map, shard, 3));
  expect(idsOf(0)).toEqual([3, 3, 3]);
  expect(idsOf(1)).toEqual([3, 1_000_003, 2_000_003]);
  expect(dueMemberOf(changed(regrown, 1, { removed: [2_000_003] }), 1, 3)).toBe(2_001_003);
});

it('only news of slots may wait, but those too end the layout of the founding', () => {
  const ownership = { ...foundingOwnership({ index: 1, count: 2 }, []), epoch: 1 };
  const moved = changed(founded, 1, { ownership });
  const maps = [founded, moved, changed(founded, 1, { leader: 2 }), regrown];
  expect(maps.map((map) => hasSameLayout(founded, map))).toEqual([true, true, false, false]);
  expect(maps.map(isAsFounded)).toEqual([true, false, true, false]);
});

it('new groups go to the machines with the fewest voters', () => {
  const machines = machinesUpTo(6).map((one) => ({ ...one, processes: 4 }));
  expect(foundersFor({ ...founded, machines }, 4)).toEqual([
    [4, 5, 6],
    [4, 5, 6],
  ]);
});

it('no voter goes to a machine that lacks the process', () => {
  const machines = machinesUpTo(4).map((one) => ({ ...one, processes: one.id === 4 ? 1 : 3 }));
  const map = { ...founded, machines };
  expect(foundersFor(map, 3)).toEqual([[1, 2, 3]]);
  expect(plannedMoves(map).map(({ shard }) => shard)).toEqual([0]);
});
