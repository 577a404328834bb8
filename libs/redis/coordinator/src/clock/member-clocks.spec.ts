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

describe('a leader that has just started', () => {
  const trueMs = 1_800_000_000_000;
  const hourMs = 3_600_000;

  /** Member 1 leads. The state says how far its clock is ahead, and how old the log's clock is. */
  function leaderOf(voters: number, errorMs: number, logAgeMs = 0) {
    const state = { nowMs: 0, errorMs, appliedTerm: 2 };
    const members = Array.from({ length: voters }, (_, i) => ({ id: `${i + 1}`, role: 'voter' }));
    const host = {
      clock: { now: () => state.nowMs },
      wallClock: () => trueMs + state.nowMs + state.errorMs,
      keyspace: { clock: { appliedMs: trueMs - logAgeMs } },
      peers: { send: () => true },
      consensus: {
        node: '1',
        isLeader: true,
        isStandby: () => false,
        raft: { membership: { members }, status: {}, term: 2, termAt: () => state.appliedTerm },
      },
    };
    const clocks = new MemberClocks(host as unknown as MemberClocksHost);
    return {
      state,
      /** How far the time that it assigns is ahead, or null while it assigns none. */
      error: () => (clocks.isKnown ? clocks.now() - trueMs - state.nowMs : null),
      hear(from: number, theirErrorMs: number, delayMs = 0) {
        const askedMs = state.nowMs;
        clocks.refresh();
        state.nowMs += delayMs;
        clocks.answered(`${from}`, { askedMs, unixMs: trueMs + askedMs + theirErrorMs });
      },
    };
  }

  it.each([
    ['its clock is ahead', 3, hourMs, [0], 0],
    ['its clock is behind', 3, -hourMs, [0], 0],
    ["its peer's clock is ahead", 3, 0, [hourMs], 0],
    ["its peer's clock is behind", 3, 0, [-hourMs], 0],
    ['its clock is ahead after a day without entries', 3, hourMs, [0], 24 * hourMs],
    ['its clock is ahead, with two voters', 2, hourMs, [0], 0],
    ['two of five clocks are ahead', 5, hourMs, [hourMs, 0], 0],
  ])('waits for a quorum, and finds the true time if %s', (_, voters, own, others, logAgeMs) => {
    const leader = leaderOf(voters, own, logAgeMs);
    for (const [i, errorMs] of others.entries()) {
      expect(leader.error()).toBeNull();
      leader.hear(i + 2, errorMs);
    }
    expect(leader.error()).toBe(0);
    leader.state.nowMs += hourMs;
    leader.state.errorMs *= 3;
    expect(leader.error()).toBe(0);
  });

  it('waits for nobody if it is the only voter', () => {
    expect(leaderOf(1, 0).error()).toBe(0);
  });

  it('waits for the replay of its log only if the clocks disagree', () => {
    const errors = [0, -hourMs].map((errorMs) => {
      const leader = leaderOf(3, errorMs);
      leader.state.appliedTerm = 1;
      leader.hear(2, 0);
      return leader.error();
    });
    expect(errors).toEqual([0, null]);
  });

  it('follows a majority as soon as there is one', () => {
    const leader = leaderOf(3, -hourMs, 24 * hourMs);
    leader.hear(2, 0);
    expect(leader.error()).toBe(-hourMs);
    leader.hear(3, 0);
    expect(leader.error()).toBe(0);
  });

  it.each([0, hourMs])('makes do with a slow answer if its clock is %i ms ahead', (errorMs) => {
    const leader = leaderOf(3, errorMs, hourMs);
    leader.hear(2, 0, 4_000);
    expect(leader.error()).toBe(0);
  });
});

describe('the time in microseconds', () => {
  /** The true time has microseconds, but the wall clock shows only its milliseconds. */
  function clocksAt(time: { us: number; stepMs: number }) {
    const host = {
      clock: { now: () => time.us / 1000 - 1_799_999_999_000.25 },
      wallClock: () => Math.floor(time.us / 1000) + time.stepMs,
      keyspace: { clock: { appliedMs: 0 } },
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
      keyspace: { clock: { appliedMs: 0 } },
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
