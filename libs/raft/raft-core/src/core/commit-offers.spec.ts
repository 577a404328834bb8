import { describe, expect, it } from '@jest/globals';
import type { RaftEffect } from './events.ts';
import type { RaftMessage } from './messages.ts';
import { append, commits, messages, only, responses, TestCore } from './testing/test-core.ts';
import type { TestState } from './testing/test-core.ts';

const config = { followerCommit: true };

function answer(test: TestCore, from: string, round: number, followerCommit = true) {
  const { term } = test.core;
  return test.receive(from, { type: 'heartbeatResponse', term, round, followerCommit });
}

/** A leader whose first entry is on all disks. */
function leader(state: TestState = {}): TestCore {
  const test = TestCore.leader({ config, ...state });
  test.persisted();
  for (const { id } of test.core.status.peers) {
    test.acknowledge(id, 1);
    answer(test, id, 1);
  }
  return test;
}

function forward(test: TestCore, ...data: string[]): readonly RaftEffect[] {
  test.step({ type: 'peerAwaits', peer: 'b' });
  return test.propose('x', ...data);
}

/** A leader that has offered entry 2. */
function offering(state: TestState = {}): TestCore {
  const test = leader(state);
  forward(test);
  test.persisted();
  return test;
}

const offers = (effects: readonly RaftEffect[], to?: string) =>
  only(effects, 'append', to).flatMap(({ syncedIndex }) => syncedIndex ?? []);
const withOffer = (message: RaftMessage, syncedIndex: number) => ({ ...message, syncedIndex });

describe('a leader with followerCommit', () => {
  it('sends voters an offer after its sync, in place of the commit index', () => {
    const test = leader({ learners: ['d'] });
    expect(offers(forward(test))).toEqual([]);
    const synced = test.persisted();
    expect(['b', 'c', 'd'].map((id) => offers(synced, id))).toEqual([[2], [2], []]);
    const committed = test.acknowledge('b', 2);
    expect(['b', 'c', 'd'].map((id) => messages(committed, id).length)).toEqual([0, 0, 1]);
    expect(messages(test.acknowledge('c', 2))).toEqual([]);
  });

  it('sends only the commit index if its own sync comes last', () => {
    const test = leader();
    forward(test);
    expect(messages(test.acknowledge('b', 2))).toEqual([]);
    expect(messages(test.persisted(), 'b')).toEqual([append(1, [2, 1], [], 2)]);
  });

  it('does not let a follower wait for a disk that is late', () => {
    const test = offering();
    test.acknowledge('c', 2);
    expect(only(test.elapse(20), 'append')).toEqual([append(1, [2, 1], [], 2)]);
    forward(test);
    test.persisted();
    expect(messages(test.acknowledge('c', 3), 'b')).toEqual([append(1, [3, 1], [], 3)]);
  });

  it.each<[string, TestState, (test: TestCore) => unknown]>([
    ['without the option', { config: {} }, () => null],
    ['among four voters', { voters: ['a', 'b', 'c', 'd'] }, () => null],
    ['beside a voter without the option', {}, (test) => answer(test, 'c', 1, false)],
    ['long after the last forwarded write', {}, (test) => test.elapse(200)],
    [
      'in joint consensus',
      {},
      (test) => test.step({ type: 'changeMembership', id: 2, change: { demote: ['c'] } }),
    ],
  ])('offers nothing %s', (_, state, prepare) => {
    const test = leader(state);
    forward(test);
    prepare(test);
    expect(offers(test.persisted())).toEqual([]);
  });

  it.each([null, { maxClockDrift: 0 }])(
    'reads after the offer commits (lease: %j)',
    (leaseReads) => {
      const test = offering({ config: { ...config, leaseReads } });
      expect(responses(test.step({ type: 'readIndex', id: 7, now: test.now }))).toEqual([]);
      if (leaseReads === null) expect(responses(answer(test, 'b', 2))).toEqual([]);
      expect(responses(test.acknowledge('b', 2))).toMatchObject([{ type: 'readReady', index: 2 }]);
    },
  );

  it('answers the read of a voter at once, and that of a learner after the commit', () => {
    const test = offering({ learners: ['d'] });
    const ask = (from: string) => test.receive(from, { type: 'readIndex', term: 1, id: 7 });
    expect(only(ask('c'), 'readIndexResponse')).toMatchObject([{ index: 2 }]);
    expect(only([...ask('d'), ...answer(test, 'b', 2)], 'readIndexResponse')).toEqual([]);
    expect(only(test.acknowledge('b', 2), 'readIndexResponse', 'd')).toMatchObject([{ index: 2 }]);
  });

  it('limits the reads that wait for an offer, and fails them when it is deposed', () => {
    const test = offering({ config: { ...config, limits: { pendingReadsMax: 1 } } });
    test.step({ type: 'readIndex', id: 7 });
    answer(test, 'b', 2);
    expect(responses(test.step({ type: 'readIndex', id: 8 }))).toEqual([{ type: 'overloaded' }]);
    expect(responses(test.receive('c', append(2, [1, 1], [2])))).toEqual([
      { type: 'notLeader', leader: 'c' },
    ]);
  });

  it.each([
    [1, []],
    [5, [3]],
  ])('pauses offers that delay reads, unless its peers are far (%d ms)', (roundTripMs, offered) => {
    const test = leader();
    test.step({ type: 'readIndex', id: 7, now: test.now });
    const message = { type: 'heartbeatResponse', term: 1, round: 2, ...config } as const;
    test.step({ type: 'message', from: 'b', message, now: test.now + roundTripMs });
    forward(test);
    expect(offers(test.persisted(), 'b')).toEqual([2]);
    test.step({ type: 'readIndex', id: 8 });
    forward(test);
    expect(offers(test.persisted(), 'b')).toEqual(offered);
  });

  it('forgets the offers of its last term', () => {
    const test = leader();
    forward(test, 'y', 'z');
    expect(offers(test.persisted(), 'b')).toEqual([4]);
    test.receive('c', append(2, [1, 1], [2]));
    test.campaign();
    test.persisted();
    test.acknowledge('b', 3);
    const effects = test.receive('b', { type: 'readIndex', term: 3, id: 7 });
    expect(only(effects, 'readIndexResponse')).toMatchObject([{ index: 3 }]);
  });
});

describe('a follower with followerCommit', () => {
  /** It has received the entries 2 and 3 from b, and not synced them. */
  function follower(): TestCore {
    const test = new TestCore({ config, log: [1], commitIndex: 1 });
    test.start();
    test.receive('b', append(1, [1, 1], [1, 1], 1));
    return test;
  }
  const offer = (index: number) => withOffer(append(1, [3, 1], [], 1), index);

  it('commits what both have synced, in either order, and answers no offer', () => {
    const test = follower();
    expect(test.receive('b', offer(2))).toEqual([]);
    expect(commits(test.persisted())).toEqual([2]);
    expect(test.receive('b', offer(3))).toEqual([{ type: 'commit', index: 3 }]);
  });

  it('answers a repeated offer, because its acknowledgement may be lost', () => {
    const test = follower();
    test.persisted();
    test.receive('b', offer(3));
    expect(messages(test.receive('b', offer(3)))).toMatchObject([{ success: true, index: 3 }]);
  });

  it('does not use an offer for the entries of the next leader', () => {
    const test = follower();
    test.receive('b', offer(3));
    test.receive('c', append(2, [1, 1], [2, 2], 1));
    expect(commits(test.persisted())).toEqual([]);
  });

  it('does not use an offer for the entries of the last leader', () => {
    const test = follower();
    test.persisted();
    expect(commits(test.receive('c', withOffer(append(2, [1, 1], [], 2), 3)))).toEqual([]);
  });

  it.each([
    ['is committed', offer(3), { type: 'readReady', index: 3, stamp: 5 }],
    ['may be lost', append(2, [1, 1], [2], 2), { type: 'notLeader', leader: 'b' }],
  ])('ends a read when its index %s', (_, message, result) => {
    const test = follower();
    test.persisted();
    const id = only(test.step({ type: 'readIndex', id: 7 }), 'readIndex')[0]?.id ?? 0;
    const answered = { type: 'readIndexResponse', term: 1, id, index: 3, stamp: 5 } as const;
    expect(responses(test.receive('b', answered))).toEqual([]);
    expect(responses(test.receive('b', message))).toEqual([result]);
  });
});
