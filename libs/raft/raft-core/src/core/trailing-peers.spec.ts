import { describe, expect, it } from '@jest/globals';
import type { RaftEffect } from './events.ts';
import { TestCore, accepted, messages, only, responses, sends } from './testing/test-core.ts';
import type { TestState } from './testing/test-core.ts';

/**
 * A leader with the nodes a, b and c and trailing peers. All have its log, entry 1, when it first
 * determines the quickest peers.
 */
function leader(state: TestState = {}): TestCore {
  const test = TestCore.leader({ ...state, config: { trailingPeers: true, ...state.config } });
  test.persisted();
  for (const { id } of test.core.status.peers) test.acknowledge(id, 1);
  test.elapse(10);
  return test;
}

/**
 * A leader under high load, with entry 2 so far. The eager peer is b, and c has received as much as
 * allowed before the next tick.
 */
function busyLeader(state: TestState = {}): TestCore {
  const test = leader(state);
  write(test);
  return test;
}

/** Proposes an entry that this node and `by` write, so that it is committed. */
function write(test: TestCore, by: readonly string[] = ['b']): readonly RaftEffect[] {
  const effects = [...test.propose('x'), ...test.persisted()];
  for (const id of by) effects.push(...test.acknowledge(id, test.core.lastIndex));
  return effects;
}

const tick = (test: TestCore): readonly RaftEffect[] => test.elapse(10);

/** Three ticks after which `winners` acknowledge the end of the log first. */
function threeTimesFirst(test: TestCore, winners: readonly string[]): void {
  for (let i = 0; i < 3; i++) {
    test.propose('x');
    tick(test);
    test.persisted();
    for (const id of winners) test.acknowledge(id, test.core.lastIndex);
  }
}

/** The log data sent to a peer: the indexes of the entries, and the commit index. */
const appends = (effects: readonly RaftEffect[], to: string) =>
  only(effects, 'append', to).map(({ entries, commitIndex }) => ({
    entries: entries.map(({ index }) => index),
    commitIndex,
  }));

const everything = (index: number, commitIndex: number) => [{ entries: [index], commitIndex }];

/** The peers that receive a new entry immediately under high load. */
function eager(test: TestCore): readonly string[] {
  for (let i = 0; i < 3; i++) test.propose('x');
  return sends(test.propose('x')).map(({ to }) => to);
}

describe('peers beyond the majority', () => {
  it('are sent everything at once by default', () => {
    const test = leader({ config: { trailingPeers: false } });
    for (let i = 0; i < 5; i++) {
      const effects = write(test);
      const { lastIndex } = test.core;
      for (const peer of ['b', 'c']) {
        expect(appends(effects, peer)).toEqual([
          { entries: [lastIndex], commitIndex: lastIndex - 1 },
          { entries: [], commitIndex: lastIndex },
        ]);
      }
    }
  });

  it('receive dense traffic once per tick: all new entries and the commit index', () => {
    const test = busyLeader();
    for (let i = 0; i < 5; i++) {
      const effects = write(test);
      expect(appends(effects, 'b')).toEqual(everything(3 + i, 2 + i));
      expect(appends(effects, 'c')).toEqual([]);
    }
    expect(appends(tick(test), 'c')).toEqual([{ entries: [3, 4, 5, 6, 7], commitIndex: 7 }]);
    expect(appends(write(test), 'c')).toEqual([]);
    test.acknowledge('c', 7);
    expect(appends(tick(test), 'c')).toEqual(everything(8, 8));
  });

  it('learn with the next tick that the last entry is committed', () => {
    const test = busyLeader();
    test.propose('x');
    expect(appends(tick(test), 'c')).toEqual(everything(3, 2));
    test.persisted();
    expect(appends(test.acknowledge('b', 3), 'c')).toEqual([]);
    expect(appends(tick(test), 'c')).toEqual([{ entries: [], commitIndex: 3 }]);
    expect(appends(tick(test), 'c')).toEqual([]);
  });

  it('are not delayed by little traffic: one entry and its commit per tick are sent at once', () => {
    const test = leader();
    for (let i = 0; i < 5; i++) {
      const effects = write(test);
      const { lastIndex } = test.core;
      expect(appends(effects, 'c')).toEqual([
        { entries: [lastIndex], commitIndex: lastIndex - 1 },
        { entries: [], commitIndex: lastIndex },
      ]);
      test.acknowledge('c', lastIndex);
      expect(appends(tick(test), 'c')).toEqual([]);
    }
  });

  it('receive everything at once again after a tick without anything to send', () => {
    const test = busyLeader();
    write(test);
    tick(test);
    tick(test);
    expect(appends(write(test), 'c')).toHaveLength(2);
  });

  it('receive at once what exceeds the size of an append', () => {
    const test = busyLeader({ config: { limits: { appendBytesMax: 4 } } });
    expect(appends(test.propose('12'), 'c')).toEqual([]);
    expect(appends(test.propose('34'), 'c')).toEqual([]);
    expect(appends(test.propose('5'), 'c').map(({ entries }) => entries)).toEqual([[3, 4], [5]]);
    expect(appends(test.propose('6'), 'c')).toEqual([]);
  });

  it('respect the limits of messages in flight', () => {
    const limits = { appendBytesMax: 4, inflightBytesMax: 5 };
    const test = busyLeader({ config: { limits } });
    expect(appends(test.propose('12345'), 'c')).toHaveLength(1);
    expect(appends(test.propose('12345'), 'c')).toEqual([]);
    expect(appends(tick(test), 'c')).toEqual([]);
    const freed = test.acknowledge('c', 3);
    expect(appends(freed, 'c').map(({ entries }) => entries)).toEqual([[4]]);
  });

  it('receive everything with one tick, however late it is', () => {
    const test = busyLeader();
    for (let i = 0; i < 3; i++) write(test);
    test.now += 60_000;
    expect(appends(test.step({ type: 'tick', now: test.now }), 'c')).toEqual([
      { entries: [3, 4, 5], commitIndex: 5 },
    ]);
  });

  it('include learners', () => {
    const test = busyLeader({ voters: ['a', 'b'], learners: ['c'] });
    expect(appends(write(test), 'c')).toEqual([]);
    expect(appends(tick(test), 'c')).toEqual(everything(3, 3));
  });

  it('are all peers if there is only one voter', () => {
    const test = leader({ voters: ['a'], learners: ['b'] });
    write(test, []);
    expect(appends(write(test, []), 'b')).toEqual([]);
    expect(appends(tick(test), 'b')).toEqual(everything(3, 3));
  });

  it('are two of four peers', () => {
    const test = leader({ voters: ['a', 'b', 'c', 'd', 'e'] });
    expect(eager(test)).toEqual(['b', 'c']);
  });
});

describe('the eager peers', () => {
  it('learn of a commit under high load with the next entry or the next tick', () => {
    const test = busyLeader();
    expect(appends(write(test), 'b')).toEqual(everything(3, 2));
    expect(appends(write(test), 'b')).toEqual(everything(4, 3));
    expect(test.core.commitIndex).toBe(4);
    expect(appends(tick(test), 'b')).toEqual([{ entries: [], commitIndex: 4 }]);
  });

  it('learn of a commit at once under low load', () => {
    expect(appends(write(leader()), 'b').at(-1)).toEqual({ entries: [], commitIndex: 2 });
  });

  it('learn of a commit at once if they wait for it', () => {
    const test = busyLeader();
    write(test);
    const told = test.step({ type: 'peerAwaits', peer: 'b' });
    expect(appends(told, 'b')).toEqual([{ entries: [], commitIndex: 3 }]);
    expect(appends(write(test), 'b').at(-1)).toEqual({ entries: [], commitIndex: 4 });
  });

  it('are all peers until the fastest are known', () => {
    const test = TestCore.leader({ config: { trailingPeers: true } });
    for (const peer of ['b', 'c']) test.acknowledge(peer, 1);
    expect(eager(test)).toEqual(['b', 'c']);
    tick(test);
    expect(eager(test)).toEqual(['b', 'c']);
    test.persisted();
    test.acknowledge('c', test.core.lastIndex);
    expect(eager(test)).toEqual(['c']);
  });

  it('are those that are first to have the leader’s log of a tick, three times in a row', () => {
    const test = busyLeader();
    threeTimesFirst(test, ['c', 'b']);
    expect(eager(test)).toEqual(['c']);
    threeTimesFirst(test, ['c', 'b']);
    expect(eager(test)).toEqual(['c']);
  });

  it('are not replaced by a peer that is first only sometimes', () => {
    const test = busyLeader();
    for (let i = 0; i < 20; i++) {
      test.propose('x');
      tick(test);
      test.persisted();
      const order = i % 3 < 2 ? ['c', 'b'] : ['b', 'c'];
      for (const id of order) test.acknowledge(id, test.core.lastIndex);
      expect(eager(test)).toEqual(['b']);
    }
  });

  it('receive what was held back when they become eager', () => {
    const test = busyLeader();
    for (let i = 3; i < 6; i++) {
      test.propose('x');
      tick(test);
      test.persisted();
      if (i < 5) test.acknowledge('c', i);
    }
    expect(appends(test.propose('x'), 'c')).toEqual([]);
    expect(appends(test.acknowledge('c', 5), 'c')[0]?.entries).toEqual([6]);
  });

  it('do not change if all have the leader’s log, because such a tick shows nothing', () => {
    const test = leader();
    for (let i = 0; i < 3; i++) {
      write(test);
      test.acknowledge('c', test.core.lastIndex);
      tick(test);
    }
    expect(eager(test)).toEqual(['b']);
  });

  it('are replaced if they are silent, and until then each tick lets the others commit', () => {
    const test = busyLeader();
    for (let i = 3; i < 6; i++) {
      test.propose('x');
      test.persisted();
      expect(test.core.commitIndex).toBe(i - 1);
      expect(appends(tick(test), 'c')).toEqual(everything(i, i - 1));
      test.acknowledge('c', i);
      expect(test.core.commitIndex).toBe(i);
    }
    expect(eager(test)).toEqual(['c']);
  });

  it('include one more peer while the leader’s disk is slow', () => {
    const test = busyLeader();
    for (let i = 3; i < 6; i++) {
      test.propose('x');
      tick(test);
      test.acknowledge('b', i);
      test.acknowledge('c', i);
      expect(test.core.commitIndex).toBe(i);
    }
    expect(eager(test)).toEqual(['b', 'c']);
  });

  it('are chosen again if the connection to one is lost, and what was held back is sent at once', () => {
    const test = busyLeader();
    test.propose('x');
    const lost = test.step({ type: 'peerUnreachable', peer: 'b' });
    expect(appends(lost, 'c')).toEqual(everything(3, 2));
    expect(appends(test.propose('x'), 'c')).toEqual(everything(4, 2));
    test.persisted();
    test.acknowledge('c', 4);
    tick(test);
    test.receive('b', accepted(test.core.term, 4));
    expect(eager(test)).toEqual(['c']);
  });

  it('do not change if the connection to a trailing peer is lost, which receives all it lacks when it is back', () => {
    const test = busyLeader();
    write(test);
    test.step({ type: 'peerUnreachable', peer: 'c' });
    expect(appends(write(test), 'c')).toEqual([{ entries: [2, 3, 4], commitIndex: 3 }]);
    write(test);
    write(test);
    const back = test.acknowledge('c', 4);
    expect(appends(back, 'c')).toEqual([{ entries: [5, 6], commitIndex: 6 }]);
    expect(appends(write(test), 'c')).toEqual([]);
  });

  it('are chosen again in each term', () => {
    const test = busyLeader();
    const { term } = test.core;
    test.propose('x');
    test.receive('b', { type: 'heartbeat', term: term + 1, commitIndex: 0, round: 1 });
    test.campaign();
    expect(test.core.role).toBe('leader');
    for (const peer of ['b', 'c']) test.acknowledge(peer, test.core.lastIndex);
    expect(eager(test)).toEqual(['b', 'c']);
  });
});

describe('a peer that waits for entries', () => {
  const asks = (test: TestCore, id: number) =>
    test.receive('c', { type: 'readIndex', term: test.core.term, id });

  it('receives what was held back at once, before the read index that it requested', () => {
    const test = busyLeader();
    write(test);
    expect(messages(asks(test, 1), 'c')).toMatchObject([
      { type: 'append', entries: [{ index: 3 }], commitIndex: 3 },
      { type: 'readIndexResponse', index: 3 },
    ]);
  });

  it('receives everything at once for two heartbeat intervals after its last request', () => {
    const test = busyLeader();
    asks(test, 1);
    for (let i = 0; i < 30; i++) {
      if (i === 10) test.step({ type: 'peerAwaits', peer: 'c' });
      tick(test);
      test.receive('b', { type: 'heartbeatResponse', term: test.core.term, round: 0 });
      write(test);
      const effects = write(test, ['b']);
      expect({ i, sent: appends(effects, 'c').length > 0 }).toEqual({ i, sent: i < 29 });
    }
  });

  it('is reported by the node that has its batch, and receives what follows at once', () => {
    const test = busyLeader();
    write(test);
    const told = test.step({ type: 'peerAwaits', peer: 'c' });
    expect(appends(told, 'c')).toEqual(everything(3, 3));
    expect(appends(write(test), 'c')).toHaveLength(2);
  });

  it('completes the majority once it is as fast, and the other one trails', () => {
    const test = busyLeader();
    test.step({ type: 'peerAwaits', peer: 'c' });
    for (let i = 0; i < 3; i++) {
      expect(eager(test)).toEqual(['b', 'c']);
      test.persisted();
      // Both have it at the tick, so the peer that gets everything anyway wins.
      for (const peer of ['b', 'c']) test.acknowledge(peer, test.core.lastIndex);
      tick(test);
    }
    expect(eager(test)).toEqual(['c']);
  });

  it('does not replace a faster one', () => {
    const test = busyLeader();
    test.step({ type: 'peerAwaits', peer: 'c' });
    for (let i = 0; i < 3; i++) {
      test.propose('x');
      tick(test);
      test.persisted();
      test.acknowledge('b', test.core.lastIndex);
      expect(eager(test)).toEqual(['b', 'c']);
    }
  });

  it('has no effect on a node that does not lead', () => {
    const test = new TestCore({ config: { trailingPeers: true } });
    test.start();
    expect(test.step({ type: 'peerAwaits', peer: 'b' })).toEqual([]);
  });
});

describe('a peer must be up to date for', () => {
  it('a transfer of leadership: the target receives at once what it lacks', () => {
    const test = busyLeader();
    write(test);
    const begun = test.step({ type: 'transferLeadership', id: 7, target: 'c' });
    expect(appends(begun, 'c')).toEqual(everything(3, 3));
    expect(only(test.acknowledge('c', 3), 'timeoutNow', 'c')).toHaveLength(1);
  });

  it('a higher priority: such a voter never trails', () => {
    const test = busyLeader({ config: { priority: 0.5 } });
    expect(eager(test)).toEqual(['b', 'c']);
  });

  it('a promotion: such a learner receives everything at once', () => {
    const test = busyLeader();
    const learner = { id: 'd', address: 'd', promoteWhenCaughtUp: true };
    test.step({ type: 'changeMembership', id: 8, change: { addLearners: [learner] } });
    write(test);
    test.acknowledge('c', 4);
    test.acknowledge('d', 4);
    test.elapse(100);
    expect(eager(test)).toEqual(['b', 'd']);
  });

  it('a change of the members: it reaches all peers at once until it is committed', () => {
    const test = busyLeader({ voters: ['a', 'b', 'c', 'd'] });
    write(test, ['b', 'c']);
    write(test, ['b', 'c']);
    expect(appends(write(test, ['b', 'c']), 'd')).toEqual([]);
    const change = { remove: ['d'] };
    const joint = test.step({ type: 'changeMembership', id: 8, change });
    expect(appends(joint, 'd').at(-1)?.entries).toEqual([4, 5, 6]);
    tick(test);
    expect(eager(test)).toEqual(['b', 'c', 'd']);
    test.persisted();
    test.acknowledge('b', test.core.lastIndex);
    const left = test.acknowledge('c', test.core.lastIndex);
    expect(appends(left, 'd').at(-1)?.entries).toEqual([test.core.lastIndex]);
    test.acknowledge('b', test.core.lastIndex);
    tick(test);
    const done = test.acknowledge('c', test.core.lastIndex);
    expect(responses(done)).toEqual([{ type: 'done' }]);
    expect(appends(done, 'd').at(-1)?.commitIndex).toBe(test.core.lastIndex);
  });

  it('a compaction: the peer first receives what would otherwise need a snapshot', () => {
    const test = busyLeader();
    write(test);
    test.step({ type: 'applied', index: 3 });
    const saved = test.step({ type: 'snapshotSaved', index: 3, compactTo: 3 });
    expect(appends(saved, 'c')).toEqual(everything(3, 3));
    expect(test.core.status.firstIndex).toBe(4);
    expect(test.core.status.peers.map(({ mode }) => mode)).toEqual(['replicate', 'replicate']);
  });
});
