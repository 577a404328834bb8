import { describe, expect, it } from '@jest/globals';
import { isStandby, mergeMaps, standbysOf, votersOf } from './cluster-map.ts';
import { withMachine, withSwitchover } from './cluster-map.ts';
import type { ClusterMap, Machine, ShardMember } from './cluster-map.ts';
import { machineOf } from './member-id.ts';
import { foundingMap } from './placement.ts';
import { nextHandOver, nextStep, siteObstacleOf } from './rebalancing.ts';
import type { RebalancingStep } from './rebalancing.ts';
import { machinesUpTo } from './testing/machines.ts';

const machine = (id: number) => machinesUpTo(id)[id - 1] as Machine;
const founded = foundingMap(machinesUpTo(3), 4, 3);
const withStandbys = (map: ClusterMap, ids: readonly number[]) =>
  ids.reduce((all, id) => withMachine(all, { ...machine(id), joinedAsStandby: true }), map);

function after(map: ClusterMap, { type, member, basis }: RebalancingStep): readonly ShardMember[] {
  if (type === 'add') return [...basis, { id: member, isVoter: false, health: 'steady' }];
  if (type === 'remove') return basis.filter(({ id }) => id !== member);
  if (type !== 'switch') throw new Error(`a standby site needs no ${type}`);
  return basis.map((one) => ({ ...one, isVoter: !isStandby(map, machineOf(one.id)) }));
}

function balanced(start: ClusterMap): ClusterMap {
  let map = start;
  for (let left = 100, step = nextStep(map); step !== null; step = nextStep(map)) {
    if (left-- === 0) throw new Error('rebalancing does not end');
    const { shard } = step;
    const members = after(map, step);
    map = { ...map, shards: map.shards.map((it, i) => (i === shard ? { ...it, members } : it)) };
  }
  return map;
}

const standbyCounts = (map: ClusterMap, ids: readonly number[]) =>
  ids.map((id) => map.shards.filter((one) => standbysOf(map, one).includes(id)).length);

describe('A standby site', () => {
  const three = balanced(withStandbys(founded, [4, 5, 6]));

  it('gets a standby for each voter, and no voter', () => {
    expect(standbyCounts(three, [4, 5, 6])).toEqual([4, 4, 4]);
    expect(three.shards.map(votersOf)).toEqual(founded.shards.map(votersOf));
  });

  it('spreads its standbys over a new machine', () => {
    expect(standbyCounts(balanced(withStandbys(three, [7])), [4, 5, 6, 7])).toEqual([3, 3, 3, 3]);
  });

  it('empties a leaving machine, with or without a successor', () => {
    const leaving = { ...machine(4), joinedAsStandby: true, isLeaving: true, version: 9 };
    const left = withMachine(three, leaving);
    expect(standbyCounts(balanced(left), [4, 5, 6])).toEqual([0, 4, 4]);
    expect(standbyCounts(balanced(withStandbys(left, [7])), [4, 5, 6, 7])).toEqual([0, 4, 4, 4]);
  });

  it('does not keep the voters from spreading their leaderships', () => {
    const steady = (one: ShardMember) => ({ ...one, health: 'steady' as const });
    const shards = three.shards.map((it) => ({
      ...it,
      leader: 1,
      members: it.members.map(steady),
    }));
    expect([2, 3]).toContain(nextHandOver({ ...three, shards })?.to);
  });

  const switched = withSwitchover(three, { version: 1, voters: [4, 5, 6], standbys: [1, 2, 3] });

  it('gets the voters by a switchover, which a later change of a machine does not undo', () => {
    const moved = withMachine(three, { ...machine(1), host: 'elsewhere', version: 9 });
    for (const map of [mergeMaps(moved, switched), mergeMaps(switched, moved)])
      expect(balanced(map).shards.map(votersOf)).toEqual(Array(4).fill([4, 5, 6]));
  });

  it('takes over only while a quorum of it keeps up', () => {
    const step = nextStep(switched) as RebalancingStep;
    const withDown = (ids: readonly number[]) => ({
      ...step,
      basis: step.basis.map((it) =>
        ids.includes(it.id) ? { ...it, health: 'down' as const } : it,
      ),
    });
    expect(siteObstacleOf(switched, withDown([6]))).toBeNull();
    expect(siteObstacleOf(switched, withDown([5, 6]))).toBe('machine 5 does not answer');
  });
});
