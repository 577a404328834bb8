import { describe, expect, it } from '@jest/globals';
import type { ConsensusNode } from './cluster-ports.ts';
import { readSwitchover } from './request-checks.ts';
import { planSwitchover } from './switchover.ts';

/** Member 3 is being rebuilt, and 4 to 6 are standbys. */
const status: ConsensusNode['status'] = {
  id: '1',
  leader: '1',
  membership: {
    members: [1, 2, 3, 4, 5, 6].map((id) => ({
      id: String(id),
      address: `host:${id}`,
      promote: id === 3,
      role: id < 3 ? 'voter' : 'learner',
    })),
    outgoing: [],
  },
  peers: ['2', '3', '4', '5', '6'].map((id) => ({ id, matchIndex: 9 })),
};

describe('A switchover', () => {
  it('also cancels the promotion of a member at the old site', () => {
    const change = { promote: ['4', '5', '6'], demote: ['1', '2', '3'] };
    expect(planSwitchover(status, [4, 5, 6], {})).toEqual(change);
  });

  it.each([
    ['member 5 does not answer', status, { isHealthy: (id: string) => id !== '5' }],
    ['member 4 is 7 s behind', status, { lagMsOf: () => 7_000 }],
    ['member 6 is catching up', { ...status, uncounted: ['6'] }, {}],
    ['another change', { ...status, isMembershipPending: true }, {}],
  ])('waits while %s', (reason, present, observations) => {
    expect(() => planSwitchover(present, [4, 5, 6], observations)).toThrow(reason);
  });

  it('names a voter that is no member', () => {
    expect(() => planSwitchover(status, [4, 7], {})).toThrow('node 7 is not a member');
  });

  it.each([[{}], [{ voters: [] }], [{ voters: [4, 4] }], [{ voters: '4' }]])(
    'refuses %j',
    (body) => {
      expect(() => readSwitchover(body)).toThrow('voters must be a list of different ids');
    },
  );
});
