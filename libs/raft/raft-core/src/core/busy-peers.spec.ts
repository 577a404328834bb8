import { describe, expect, it } from '@jest/globals';
import type { NodeId } from './types.ts';
import { only, responses, TestCore } from './testing/test-core.ts';

const config = { busyTimeoutMs: 5_000 };
const preVote = { type: 'preVote', term: 2, lastLogIndex: 9, lastLogTerm: 1 } as const;

/** A follower of b. Its election time-out is 1000 ms. */
function follower(more = {}): TestCore {
  const test = new TestCore({ term: 1, config: { ...config, ...more } });
  test.start();
  test.receive('b', { type: 'heartbeat', term: 1, commitIndex: 0, round: 1 });
  return test;
}

/**
 * Lets time pass in which the peer only gives signals. Returns how long this node kept its role.
 */
function whileBusy(test: TestCore, peer: NodeId, ms: number): number {
  const startedMs = test.now;
  const { role } = test.core;
  while (test.now - startedMs < ms && test.core.role === role) {
    test.step({ type: 'peerBusy', peer });
    test.elapse(100);
  }
  return test.now - startedMs;
}

const grants = (test: TestCore): boolean | undefined =>
  only(test.receive('c', preVote), 'preVoteResponse')[0]?.granted;

describe('a follower of a busy leader', () => {
  it('neither campaigns nor votes', () => {
    const test = follower();
    whileBusy(test, 'b', 4_000);
    expect(test.core.status).toMatchObject({ role: 'follower', leader: 'b' });
    expect(grants(test)).toBe(false);
  });

  it('campaigns when the leader has been busy for too long', () => {
    expect(whileBusy(follower(), 'b', 60_000)).toBe(5_900);
  });

  it('campaigns an election time-out after the last signal', () => {
    const test = follower();
    whileBusy(test, 'b', 3_000);
    test.elapse(60_000);
    expect(test.now).toBe(3_900);
  });

  it('votes at once when the leader dies', () => {
    const test = follower();
    whileBusy(test, 'b', 3_000);
    test.step({ type: 'peerClosed', peer: 'b' });
    expect(grants(test)).toBe(true);
  });

  it('does not wait without a time-out for busy peers, nor for another busy peer', () => {
    expect(whileBusy(follower({ busyTimeoutMs: 0 }), 'b', 60_000)).toBe(1_000);
    expect(whileBusy(follower(), 'c', 60_000)).toBe(1_000);
  });
});

describe('a leader whose majority is busy', () => {
  it('leads on until the time-out', () => {
    expect(whileBusy(TestCore.leader({ config }), 'b', 60_000)).toBe(5_900);
  });

  it('has no lease, and confirms no read', () => {
    const test = TestCore.leader({ config: { ...config, leaseReads: { maxClockDrift: 0.05 } } });
    test.persisted();
    test.acknowledge('b', 1);
    const round = only(test.elapse(100), 'heartbeat', 'b')[0]?.round ?? 0;
    test.receive('b', { type: 'heartbeatResponse', term: test.core.term, round });
    expect(test.core.holdsLeaseAt(test.now)).toBe(true);
    whileBusy(test, 'b', 2_000);
    expect(test.core.role).toBe('leader');
    expect(test.core.holdsLeaseAt(test.now)).toBe(false);
    expect(responses(test.step({ type: 'readIndex', id: 7, now: test.now }))).toEqual([]);
    expect(responses(test.step({ type: 'peerBusy', peer: 'b' }))).toEqual([]);
  });
});
