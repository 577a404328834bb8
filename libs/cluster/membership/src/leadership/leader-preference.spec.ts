import { describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { ManualClock } from '@kiwi/kernel/testing';
import { LeaderPreference } from './leader-preference.ts';
import type { LeaderPreferenceOptions } from './leader-preference.ts';

type Receiver = (from: string, kind: number, payload: Uint8Array) => void;

/** Member 1 should lead, and member 2 does. Its transfers fail, and are noted by their second. */
function pair({ ofFollower = [1], ofLeader = [1] } = {}) {
  const clock = new ManualClock();
  const receivers = new Map<string, Receiver>();
  const transfers: number[] = [];
  const member = (id: string, role: string, preferred: number[]) => {
    const members = ['1', '2', '3'].map((one) => ({ id: one, role: 'voter' }));
    const facts = {
      id,
      role,
      leader: '2',
      term: 1,
      commitIndex: 5,
      persistedIndex: 5,
      membership: { members },
      isImpaired: false,
      state: 'healthy',
      sinceMs: 0,
      readMs: 1,
    };
    const preference = new LeaderPreference({
      preferred,
      nameOf: Number,
      clock,
      logger: silentLogger,
      raft: {
        status: facts,
        on: () => undefined,
        readIndex: () => clock.sleep(facts.readMs),
        transferLeadership: () => {
          transfers.push(Math.round(clock.now() / 1000));
          return Promise.reject(new Error('late'));
        },
      },
      transport: {
        onPeerMessage: (receiver: Receiver) => receivers.set(id, receiver),
        sendPeer: (to: string, kind: number, payload: Uint8Array) =>
          receivers.get(to)?.(id, kind, payload),
      },
      health: { health: () => facts },
      isImpaired: () => facts.isImpaired,
    } as unknown as LeaderPreferenceOptions);
    preference.start();
    return { facts, preference };
  };
  const follower = member('1', 'follower', ofFollower);
  const leader = member('2', 'leader', ofLeader);
  const obstacle = () => leader.preference.status.leaderPreference?.obstacle;
  return { clock, transfers, follower, leader, obstacle };
}

describe('a leader that is not preferred', () => {
  it('hands over after ten seconds, and ever later while that fails', async () => {
    const { clock, transfers, obstacle } = pair();
    await clock.advance(5_500);
    expect(obstacle()).toBe('node 1 must stay fit for another 6 s');
    await clock.advance(80_000);
    expect(transfers).toEqual([11, 21, 41, 81]);
  });

  it.each([
    ['has a slow disk', { isDiskSlow: true }],
    ['stores the log late', { persistedIndex: 4 }],
    ['receives or applies the log late', { readMs: 1_500 }],
    ['hears no majority', { state: 'suspected' }],
    ['is impaired', { isImpaired: true }],
    ['does not vote', { membership: { members: [{ id: '2', role: 'voter' }] } }],
    ['is in another term', { term: 0 }],
  ])('stays while the preferred member %s', async (_, trouble) => {
    const { clock, transfers, follower } = pair();
    Object.assign(follower.facts, trouble);
    await clock.advance(30_000);
    expect(transfers).toEqual([]);
  });

  it('says so if the preferred id is mistyped', () => {
    expect(pair({ ofLeader: [7] }).obstacle()).toBe('no member has a preferred id');
  });

  it('counts again after it has lost contact', async () => {
    const { clock, transfers, leader } = pair();
    await clock.advance(8_000);
    leader.facts.sinceMs = clock.now();
    await clock.advance(12_000);
    expect(transfers).toEqual([18]);
  });

  it('stays when the preferred member has begun to stop', async () => {
    const { clock, transfers, follower, obstacle } = pair();
    await clock.advance(10_500);
    follower.preference.stop();
    await clock.advance(20_000);
    expect([transfers, obstacle()]).toEqual([[], 'no preferred member is fit to lead']);
  });

  it.each([{ ofLeader: [1, 2] }, { ofLeader: [] }, { ofFollower: [] }])(
    'stays if the settings differ: %j',
    async (settings) => {
      const { clock, transfers } = pair(settings);
      await clock.advance(30_000);
      expect(transfers).toEqual([]);
    },
  );

  it('stays for ten minutes after a requested transfer', async () => {
    const { clock, transfers, follower } = pair();
    follower.preference.transferred();
    await clock.advance(605_000);
    expect(transfers).toEqual([600]);
  });

  it('forgets that request at the next election', async () => {
    const { clock, transfers, follower, leader } = pair();
    follower.preference.transferred();
    follower.facts.term = leader.facts.term = 2;
    await clock.advance(15_000);
    expect(transfers).toEqual([11]);
  });
});
