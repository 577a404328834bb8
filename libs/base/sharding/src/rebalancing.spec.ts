import { describe, expect, it } from '@jest/globals';
import { foundingMap, strandedShards, withMachine } from './index.ts';
import { nextStep, obstacleOf } from './rebalancing.ts';
import type { RebalancingStep } from './rebalancing.ts';

const machine = (id: number) => ({
  id,
  host: `10.0.0.${id}`,
  port: 7379,
  clientHost: `10.0.0.${id}`,
  clientPort: 7379,
  zone: '',
  isLeaving: false,
  version: 0,
});

describe('a step that was planned from a map', () => {
  const map = withMachine(foundingMap([1, 2, 3].map(machine), 4, 3), machine(4));
  const step = nextStep(map) as RebalancingStep;
  const { basis } = step;

  it('may be taken while the members are those of the map, whatever their health', () => {
    expect(obstacleOf(step, basis)).toBeNull();
    const steady = basis.map((member) => ({ ...member, health: 'steady' as const }));
    expect(obstacleOf(step, steady)).toBeNull();
  });

  it.each([
    ['has left', basis.slice(1)],
    ['has joined', [...basis, ...basis.slice(0, 1).map((one) => ({ ...one, id: 5 }))]],
    ['is no longer a voter', basis.map((one, i) => ({ ...one, isVoter: i > 0 }))],
  ])('waits if a member %s since', (_, members) => {
    expect(obstacleOf(step, members)).toBe('its members have just changed');
  });
});

describe('a leaving voter', () => {
  const withVoters = (...ids: number[]) => ({
    ...foundingMap(ids.map(machine), 1, ids.length),
    replicas: 3,
    machines: ids.map((id) => ({ ...machine(id), isLeaving: id === 1 })),
  });

  it('needs no replacement while enough voters stay', () => {
    expect(strandedShards(withVoters(1, 2, 3))).toEqual([0]);
    expect(strandedShards(withVoters(1, 2, 3, 4))).toEqual([]);
    expect(nextStep(withVoters(1, 2, 3, 4))).toMatchObject({ type: 'demote', member: 1 });
  });

  it('needs none in a shard with too few copies either, unless it is the last', () => {
    expect(strandedShards(withVoters(1))).toEqual([0]);
    expect(nextStep(withVoters(1))).toBeNull();
    expect(strandedShards(withVoters(1, 2))).toEqual([]);
    expect(nextStep(withVoters(1, 2))).toMatchObject({ type: 'demote', member: 1 });
  });

  it('stays while the others have no majority without it', () => {
    const step = nextStep(withVoters(1, 2, 3, 4, 5)) as RebalancingStep;
    const members = step.basis.map((one) =>
      one.id > 3 ? { ...one, health: 'down' as const } : one,
    );
    expect(obstacleOf(step, members)).toBe('too few of its other voters answer');
  });
});
