import { expect, it } from '@jest/globals';
import { mergeMaps, withMachine, withShard } from './cluster-map.ts';
import type { Machine, ShardRecord } from './cluster-map.ts';
import { foundingMap } from './placement.ts';
import { machinesUpTo } from './testing/machines.ts';

const map = { ...foundingMap(machinesUpTo(3), 2, 3), clusterId: 'ours' };
const led = (term: number, version: number) =>
  withShard(map, 0, { ...(map.shards[0] as ShardRecord), term, version });

it('a later term wins over any version of an earlier one', () => {
  const later = led(2, 1);
  expect(mergeMaps(led(1, 99), later)).toEqual(later);
  expect(mergeMaps(later, led(1, 99))).toBe(later);
});

it('two machines that change a record at the same time end with the same one', () => {
  const machine = { ...(map.machines[0] as Machine), version: 1 };
  const one = withMachine(map, { ...machine, zone: 'z' });
  const other = withMachine(map, { ...machine, isLeaving: true });
  expect(mergeMaps(one, other)).toEqual(mergeMaps(other, one));
});

it('the map of another cluster changes nothing', () => {
  expect(mergeMaps(map, { ...led(5, 5), clusterId: 'theirs' })).toBe(map);
});
