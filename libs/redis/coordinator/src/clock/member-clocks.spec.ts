import { describe, expect, it } from '@jest/globals';
import { agreedOffset, MemberClocks } from './member-clocks.ts';
import type { MemberClocksHost } from './member-clocks.ts';

describe('the offset on which clocks agree', () => {
  it.each([
    ['that of a clock which is alone', [7], 7],
    ['that of most, whatever a wrong clock says', [0, 86_400_000, 20], 20],
    ['that of the closest majority', [0, 900, 950, 960, 5000], 950],
    ['that of most, though one is not known', [0, null, 20], 20],
    ['none when all differ', [0, 5000, 10_000], null],
    ['none when two differ', [0, 5000], null],
    ['none when most are not known', [0, null, null], null],
  ])('is %s', (_, offsets, agreed) => {
    expect(agreedOffset(offsets, 1000)).toBe(agreed);
  });
});

describe('the time in microseconds', () => {
  /** The true time has microseconds, but the wall clock shows only its milliseconds. */
  function clocksAt(time: { us: number; stepMs: number }) {
    const host = {
      clock: { now: () => time.us / 1000 - 1_799_999_999_000.25 },
      wallClock: () => Math.floor(time.us / 1000) + time.stepMs,
      consensus: { raft: { membership: { members: [] } } },
    };
    return new MemberClocks(host as unknown as MemberClocksHost);
  }

  it('never goes back, and finds the true time, also after a step of the wall clock', () => {
    const time = { us: 1_800_000_000_000_400, stepMs: 0 };
    const clocks = clocksAt(time);
    for (const stepMs of [0, 5000, -3]) {
      time.stepMs = stepMs;
      const readings = Array.from({ length: 2000 }, () => {
        time.us += 7;
        return clocks.nowUs();
      });
      expect(readings).toEqual(readings.toSorted((a, b) => a - b));
      expect(Math.abs(clocks.nowUs() - time.us - stepMs * 1000)).toBeLessThan(10);
    }
  });
});

describe("the leader's time on a follower", () => {
  const leaderMs = 1_800_000_000_000;

  /** The leader answers after 1 ms, and its answer takes another. */
  function timeWithSkew(skewMs: number): number {
    let nowMs = 0;
    const host = {
      clock: { now: () => nowMs },
      wallClock: () => leaderMs + nowMs + skewMs,
      peers: { send: () => true },
      consensus: {
        node: '1',
        leader: '2',
        isStandby: () => false,
        raft: { membership: { members: [{ id: '1' }, { id: '2' }] } },
      },
    };
    const clocks = new MemberClocks(host as unknown as MemberClocksHost);
    clocks.refresh();
    nowMs = 2;
    clocks.answered('2', { askedMs: 0, unixMs: leaderMs + 1 });
    return clocks.leaderNowUs() / 1000 - leaderMs - nowMs;
  }

  it('is its own while the clocks agree, and else at most a round trip early', () => {
    expect([0, 300, -300].map(timeWithSkew)).toEqual([0, -1, -1]);
  });
});
