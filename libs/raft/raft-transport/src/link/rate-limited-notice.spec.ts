import { beforeEach, describe, expect, test } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { RateLimitedNotice } from './rate-limited-notice.ts';

describe('RateLimitedNotice', () => {
  let clock: ManualClock;
  let calledAt: number[];
  let notice: RateLimitedNotice;
  beforeEach(() => {
    clock = new ManualClock();
    calledAt = [];
    notice = new RateLimitedNotice(clock, 100, () => calledAt.push(clock.now()));
  });

  test('calls back soon, but never from within notify', async () => {
    notice.notify();
    expect(calledAt).toEqual([]);
    await clock.advance(0);
    expect(calledAt).toEqual([0]);
  });

  test('calls back once per interval, and always after the last notify', async () => {
    for (let ms = 0; ms < 250; ms += 10) {
      notice.notify();
      await clock.advance(10);
    }
    await clock.advance(1000);
    expect(calledAt).toEqual([0, 100, 200, 300]);
  });

  test('calls back no more once it is cancelled', async () => {
    notice.notify();
    notice.cancel();
    await clock.advance(1000);
    expect([calledAt, clock.pendingTimers]).toEqual([[], 0]);
  });
});
