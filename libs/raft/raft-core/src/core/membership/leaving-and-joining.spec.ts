import { describe, expect, it } from '@jest/globals';
import { change, leader, membershipEntry, sent, voterSet } from '../testing/membership-changes.ts';
import { TestCore, append, messages, only, responses, writes } from '../testing/test-core.ts';
import type { LogIndex } from '../types.ts';
import { decodeMembership } from './membership-codec.ts';

describe('the removal of the leader itself', () => {
  /** Both entries are appended; the joint one is committed. */
  function leaving(): TestCore {
    const test = leader();
    change(test, { remove: ['a'] });
    test.persisted();
    test.acknowledge('b', 2);
    test.acknowledge('c', 2);
    expect(test.core.membership.outgoing).toEqual([]);
    test.persisted();
    return test;
  }

  it('lets it lead until the new configuration is committed, without counting itself', () => {
    const test = leaving();
    expect(test.core.role).toBe('leader');
    test.acknowledge('b', 3);
    expect(test.core.role).toBe('leader');
    expect(test.core.commitIndex).toBe(2);
    const effects = test.acknowledge('c', 3);
    expect(test.core.commitIndex).toBe(3);
    expect(responses(effects)).toEqual([{ type: 'done' }]);
    expect(test.core.role).toBe('learner');
  });

  it('sends the commit to the others before it steps down, and asks the most up-to-date voter to campaign', () => {
    const test = leaving();
    test.acknowledge('b', 3);
    const effects = test.acknowledge('c', 3);
    for (const peer of ['b', 'c']) {
      expect(only(effects, 'append', peer).map((m) => m.commitIndex)).toContain(3);
    }
    expect(messages(effects).filter((m) => m.type === 'timeoutNow')).toHaveLength(1);
  });

  it('accepts no proposals whose commit it would not see', () => {
    const test = leaving();
    expect(responses(test.propose('late'))).toEqual([{ type: 'notLeader', leader: null }]);
    expect(test.core.lastIndex).toBe(3);
  });

  it('leaves it passive permanently', () => {
    const test = leaving();
    test.acknowledge('b', 3);
    test.acknowledge('c', 3);
    expect(messages(test.elapse(10_000))).toEqual([]);
  });
});

describe('Pitfall 13: a removed peer', () => {
  function removing(): TestCore {
    const test = leader();
    test.acknowledge('b', 1);
    test.acknowledge('c', 1);
    change(test, { remove: ['c'] });
    test.persisted();
    test.acknowledge('b', 2);
    test.acknowledge('c', 2);
    test.persisted();
    test.acknowledge('b', 3);
    expect(test.core.membership.outgoing).toEqual([]);
    return test;
  }

  it('learns that the new configuration is committed, and gets no more messages', () => {
    const test = removing();
    test.acknowledge('c', 3);
    const [beat] = only(test.elapse(100), 'heartbeat', 'c');
    expect(beat?.commitIndex).toBe(3);
    test.receive('c', { type: 'heartbeatResponse', term: 1, round: beat?.round ?? 0 });
    expect(messages(test.elapse(300), 'c')).toEqual([]);
  });

  it('is given up if it stays unreachable', () => {
    const test = removing();
    for (let i = 0; i < 45; i++) {
      const beats = only(test.elapse(100), 'heartbeat', 'b');
      for (const { round } of beats) {
        test.receive('b', { type: 'heartbeatResponse', term: 1, round });
      }
    }
    expect(test.core.role).toBe('leader');
    expect(messages(test.elapse(300), 'c')).toEqual([]);
  });

  it('no longer appears in the status', () => {
    const test = removing();
    expect(test.core.status.peers.map(({ id }) => id)).toEqual(['b']);
  });

  it('Pitfall 17: cannot depose the leader by a higher term in its answers', () => {
    const test = removing();
    test.acknowledge('c', 3);
    const [beat] = only(test.elapse(100), 'heartbeat', 'c');
    test.receive('c', { type: 'heartbeatResponse', term: 1, round: beat?.round ?? 0 });
    test.receive('c', { type: 'heartbeatResponse', term: 99, round: 0 });
    expect(test.core.role).toBe('leader');
    expect(test.core.term).toBe(1);
  });
});

describe('a node that was removed', () => {
  function removed(commitIndex: LogIndex): TestCore {
    const test = new TestCore({ log: [1], term: 1 });
    test.start();
    test.receive('b', sent(2, voterSet('bc')));
    test.persisted();
    test.receive('b', { type: 'heartbeat', term: 1, commitIndex, round: 1 });
    return test;
  }

  it('no longer campaigns once it knows that its removal is committed', () => {
    const test = removed(2);
    expect(test.core.role).toBe('learner');
    expect(messages(test.elapse(10_000))).toEqual([]);
  });

  it('still campaigns while it does not know: its log may be the only one that allows an election', () => {
    const test = removed(1);
    expect(test.core.role).toBe('follower');
    test.campaign();
    expect(test.core.role).toBe('leader');
    test.persisted();
    test.acknowledge('b', 3);
    expect(test.core.role).toBe('leader');
    test.acknowledge('c', 3);
    expect(test.core.role).toBe('learner');
  });

  it('does not count its own vote', () => {
    const test = removed(1);
    test.elapse(2500);
    test.receive('b', { type: 'preVoteResponse', term: 2, granted: true });
    expect(test.core.role).toBe('preCandidate');
  });
});

describe('Pitfall 12: a vote depends on the membership that the candidate knows', () => {
  it('by a learner', () => {
    const test = new TestCore({ voters: ['b', 'c'], learners: ['a'], term: 1 });
    test.start();
    test.elapse(2000);
    const vote = { type: 'vote', term: 2, lastLogIndex: 0, lastLogTerm: 0 } as const;
    test.receive('b', { ...vote, transfer: false });
    expect(only(test.persisted(), 'preVote')).toEqual([]);
    expect(test.core.status.votedFor).toBe('b');
  });

  it('to a candidate that the voter does not know as a member yet', () => {
    const test = new TestCore({ term: 1 });
    test.start();
    test.elapse(990);
    const request = { term: 2, lastLogIndex: 5, lastLogTerm: 1 };
    const effects = test.receive('z', { type: 'preVote', ...request });
    expect(only(effects, 'preVoteResponse', 'z')).toMatchObject([{ granted: true }]);
    test.receive('z', { type: 'vote', ...request, transfer: false });
    expect(test.core.status.votedFor).toBe('z');
  });
});

describe('a node that joins', () => {
  it('waits as a learner without members, and accepts what a leader sends', () => {
    const test = new TestCore({ id: 'd', voters: [] });
    test.start();
    expect(messages(test.elapse(10_000))).toEqual([]);
    expect(test.core.role).toBe('learner');
    const base = append(3, [0, 0], [1, 1]);
    test.receive('b', base);
    const members = [
      ...voterSet('abc').members,
      { id: 'd', address: 'd', role: 'learner' } as const,
    ];
    const entries = [membershipEntry(3, 3, { members, outgoing: [] })];
    const request = { term: 3, prevLogIndex: 2, prevLogTerm: 1, entries, commitIndex: 3 };
    test.receive('b', { type: 'append', ...request });
    expect(test.core.commitIndex).toBe(3);
    expect(test.core.membership.members).toHaveLength(4);
    expect(test.core.role).toBe('learner');
  });

  it('may be promoted, and then takes part in elections', () => {
    const test = new TestCore({ id: 'd', voters: [] });
    test.start();
    test.receive('b', append(1, [0, 0], [1]));
    const effects = test.receive('b', sent(2, voterSet('abcd', 'abc')));
    expect(test.core.role).toBe('follower');
    expect(
      decodeMembership(writes(effects)[0]?.entries[0]?.data ?? new Uint8Array()),
    ).toMatchObject({ outgoing: ['a', 'b', 'c'] });
    test.persisted();
    expect(only(test.elapse(3000), 'preVote')).toHaveLength(3);
  });
});
