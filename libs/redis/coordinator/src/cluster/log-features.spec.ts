import { describe, expect, it } from '@jest/globals';
import type { Member, Membership } from '@kiwi/raft-core';
import { LogFeatures } from './log-features.ts';

const member = (id: string, role: Member['role'] = 'voter'): Member => ({ id, address: id, role });

function featuresOf(membership: Membership, announced: Record<string, string[]>): LogFeatures {
  return new LogFeatures({
    node: '1',
    membership: () => membership,
    isEnabled: () => false,
    featuresOf: (id) => announced[id] ?? [],
  });
}

describe('a log feature', () => {
  it('is supported by a single node', () => {
    expect(
      featuresOf({ members: [member('1')], outgoing: [] }, {}).isSupported('ninthRevision'),
    ).toBe(true);
  });

  it('is supported once all others have announced it, including learners', () => {
    const membership = { members: ['1', '2'].map((id) => member(id)), outgoing: [] };
    const withLearner = { members: [...membership.members, member('3', 'learner')], outgoing: [] };
    const announced = { '2': ['other', 'ninthRevision'] };
    expect(featuresOf(membership, announced).isSupported('ninthRevision')).toBe(true);
    expect(featuresOf(withLearner, announced).unsupportedBy('ninthRevision')).toEqual(['3']);
  });

  it('is not supported while a leaving member or one of an earlier release lacks it', () => {
    const membership = { members: ['1', '2'].map((id) => member(id)), outgoing: ['1', '4'] };
    const announced = { '2': ['other'] };
    expect(featuresOf(membership, announced).unsupportedBy('ninthRevision')).toEqual(['2', '4']);
  });
});
