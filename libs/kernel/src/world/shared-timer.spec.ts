import { describe, expect, it } from '@jest/globals';
import { ManualClock } from '../testing/manual-clock.ts';
import { nextSharedTimer, onSharedTimer, untilSharedTimerMs } from './shared-timer.ts';

describe('the moment', () => {
  it('calls all listeners at the multiples of the interval, from one timer', async () => {
    const clock = new ManualClock();
    const calls: string[] = [];
    await clock.advance(30);
    onSharedTimer(clock, 100, () => calls.push(`a ${clock.now()}`));
    await clock.advance(45);
    onSharedTimer(clock, 100, () => calls.push(`b ${clock.now()}`));
    await clock.advance(150);
    expect([calls, clock.pendingTimers]).toEqual([['a 100', 'b 100', 'a 200', 'b 200'], 1]);
  });

  it('drops a cancelled listener within the moment, and its timer with the last one', async () => {
    const clock = new ManualClock();
    const calls: string[] = [];
    const cancels = ['a', 'b'].map((name) =>
      onSharedTimer(clock, 100, () => {
        calls.push(name);
        for (const cancel of cancels) cancel();
      }),
    );
    await clock.advance(300);
    expect([calls, clock.pendingTimers]).toEqual([['a'], 0]);
  });

  it('can be awaited, again and again', async () => {
    const clock = new ManualClock();
    const times: number[] = [];
    void (async () => {
      while (times.length < 2)
        times.push(await nextSharedTimer(clock, 100).then(() => clock.now()));
    })();
    await clock.advance(500);
    expect([times, clock.pendingTimers]).toEqual([[100, 200], 0]);
  });

  it('does not come twice when a timer fires a little early', () => {
    expect([99.2, 100, 100.7, 150].map((now) => untilSharedTimerMs(now, 100))).toEqual([
      101, 100, 100, 50,
    ]);
  });
});
