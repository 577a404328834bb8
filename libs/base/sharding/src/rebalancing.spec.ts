import { describe, expect, it } from '@jest/globals';
import { foundingMap, withMachine } from './index.ts';
import { nextStep, obstacleOf } from './rebalancing.ts';
import type { RebalancingStep } from './rebalancing.ts';

const machine = (id: number) => ({
  ...{ id, host: `10.0.0.${id}`, port: 7379, clientHost: `10.0.0.${id}`, clientPort: 7379 },
  ...{ zone: '', isLeaving: false, version: 0 },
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
