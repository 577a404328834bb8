import { expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import type { Consensus } from './consensus.ts';
import { Standbys } from './standbys.ts';

it('tells the lag of a standby within a fifth, from a moment to many hours', () => {
  let nowMs = 0;
  const peer = { id: '4', matchIndex: 0 };
  const membership = { members: [{ id: '1' }, { id: '4' }] };
  const status = { commitIndex: 0, peers: [peer], membership };
  const consensus = { raft: { status, membership }, isStandby: (id: string) => id === '4' };
  const clock = Object.assign(new ManualClock(), { now: () => nowMs });
  const standbys = new Standbys({ clock, consensus: consensus as unknown as Consensus });
  // One entry is committed every 100 ms.
  for (; status.commitIndex < 200_000; nowMs += 100) {
    status.commitIndex++;
    standbys.refresh();
  }
  for (const entries of [0, 1, 30, 1_000, 150_000]) {
    peer.matchIndex = status.commitIndex - entries;
    expect(standbys.lagMsOf('4')).toBeGreaterThanOrEqual(100 * entries);
    expect(standbys.lagMsOf('4')).toBeLessThanOrEqual(120 * entries);
  }
  expect(standbys.lagMsOf('1')).toBeNull();
});
