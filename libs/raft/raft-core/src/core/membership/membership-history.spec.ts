import { describe, expect, it } from '@jest/globals';
import type { StoredState } from '../stored-state.ts';
import type { Membership } from '../types.ts';
import { encodeMembership } from './membership-codec.ts';
import { MembershipHistory } from './membership-history.ts';

const votersAt = (host: string, ids = ['1', '2', '3']): Membership => ({
  members: ids.map((id) => ({ id, address: `${host}:${id}`, role: 'voter' })),
  outgoing: [],
});

const historyOf = (membership: Membership, memberships: StoredState['memberships']) =>
  new MembershipHistory({ membership, memberships } as StoredState);

describe.each(['installed', 'found at a restart'])(
  'the members of a snapshot that is %s',
  (how) => {
    function addressesOf(own: Membership, index: number, ofSnapshot: Membership): string[] {
      const membership = { index, data: encodeMembership(ofSnapshot) };
      const history = historyOf(own, how === 'installed' ? [] : [membership]);
      if (how === 'installed') history.reset({ index: 9, term: 1, membership });
      return history.current.membership.members.map(({ address }) => address);
    }

    it('keep the addresses that this node was given, while they are the initial ones', () => {
      expect(addressesOf(votersAt('new'), 0, votersAt('old'))).toEqual(['new:1', 'new:2', 'new:3']);
    });

    it('have their own addresses once the log has named them', () => {
      expect(addressesOf(votersAt('new'), 5, votersAt('log'))).toEqual(['log:1', 'log:2', 'log:3']);
    });

    it('count although this node was given other members, or none', () => {
      const ofSnapshot = votersAt('old', ['1', '2']);
      expect(addressesOf(votersAt('new', ['1', '4']), 0, ofSnapshot)).toEqual(['new:1', 'old:2']);
      expect(addressesOf(votersAt('new', []), 0, ofSnapshot)).toEqual(['old:1', 'old:2']);
    });
  },
);
