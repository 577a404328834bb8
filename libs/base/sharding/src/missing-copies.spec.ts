import { describe, expect, it } from '@jest/globals';
import { foundingMap, missingCopy, withMachine } from './index.ts';
import type { ClusterMap, Machine, ShardMember } from './index.ts';

const machine = (id: number, more: Partial<Machine> = {}): Machine => ({
  id,
  host: `10.0.0.${id}`,
  port: 7379,
  clientHost: `10.0.0.${id}`,
  clientPort: 7379,
  zone: '',
  isLeaving: false,
  version: 0,
  ...more,
});

/** Machine 1 has founded two shards, and the others have joined. */
const grown = (...others: Machine[]) =>
  others.reduce(withMachine, foundingMap([machine(1, { zone: 'a' })], 2, 3));

/** Gives shard 0 further members. They are learners that catch up, unless they say otherwise. */
function withMembers(map: ClusterMap, ...more: (Partial<ShardMember> & { id: number })[]) {
  const added = more.map((one) => ({ isVoter: false, health: 'up' as const, ...one }));
  const shards = map.shards.map((one, shard) =>
    shard === 0 ? { ...one, members: [...one.members, ...added] } : one,
  );
  return { ...map, shards };
}

const stepsOf = (map: ClusterMap) =>
  map.machines.map(({ id }) => missingCopy(map, 0, id)?.step.type ?? '-').join(' ');

describe('a shard with too few copies', () => {
  const four = grown(machine(2), machine(3), machine(4));

  it('gets no more learners than it lacks voters, and promotes them', () => {
    expect(stepsOf(four)).toBe('- add add add');
    expect(stepsOf(withMembers(four, { id: 2 }))).toBe('- promote add add');
    expect(stepsOf(withMembers(four, { id: 2 }, { id: 3 }))).toBe('- promote promote -');
  });

  it('does not wait for a learner that is down', () => {
    const map = withMembers(four, { id: 2, health: 'down' }, { id: 3, isVoter: true });
    expect(stepsOf(map)).toBe('- promote - add');
  });

  it('leaves a move between machines to the operator', () => {
    const voters = [2, 3].map((id) => ({ id, isVoter: true }));
    expect(stepsOf(withMembers(four, ...voters))).toBe('- - - -');
    expect(stepsOf(withMembers(four, ...voters, { id: 4 }))).toBe('- - - -');
  });

  it('gets no second voter in a zone, and none on a machine that leaves or lacks its process', () => {
    const map = grown(
      machine(2, { zone: 'a' }),
      machine(3, { zone: 'b' }),
      machine(4, { zone: 'b' }),
      machine(5, { isLeaving: true }),
      machine(6, { processes: 1 }),
    );
    expect(stepsOf(withMembers(map, { id: 3 }, { id: 5 }))).toBe('- - promote - - add');
    expect(missingCopy(map, 1, 6)).toBeNull();
  });

  it('gets a standby on a standby machine, and never promotes it', () => {
    const map = grown(machine(2, { joinedAsStandby: true }));
    expect(stepsOf(map)).toBe('- add');
    expect(stepsOf(withMembers(map, { id: 2 }))).toBe('- -');
  });

  it('prefers other machines than the shard before it', () => {
    const map = withMachine(four, machine(5));
    const ranks = (shard: number) => [2, 3, 4, 5].map((id) => missingCopy(map, shard, id)?.rank);
    expect([ranks(0), ranks(1)]).toEqual([
      [0, 1, 2, 3],
      [2, 3, 0, 1],
    ]);
  });

  it('waits while a member runs without shards', () => {
    expect(stepsOf(grown(machine(2), machine(3, { processes: 0 })))).toBe('- - -');
  });
});
