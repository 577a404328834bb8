import { describe, expect, it } from '@jest/globals';
import { ManualClock } from '../testing/manual-clock.ts';
import { pause, repeat, stoppableClock, withTimeout } from './clock.ts';
import { realClock } from './real-clock.ts';

describe('repeat', () => {
  it('calls back after each interval, until the callback itself cancels it', async () => {
    const clock = new ManualClock();
    const times: number[] = [];
    const cancel = repeat(clock, 10, () => times.push(clock.now()) === 3 && cancel());
    await clock.advance(100);
    expect(times).toEqual([10, 20, 30]);
  });
});

describe('pause', () => {
  it('ends early and leaves no timer when its signal aborts', async () => {
    const clock = new ManualClock();
    const controller = new AbortController();
    const paused = pause(clock, 10, controller.signal);
    controller.abort();
    await Promise.all([paused, pause(clock, 10, controller.signal)]);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('withTimeout', () => {
  it('leaves no timer after a result in time', async () => {
    const clock = new ManualClock();
    expect(await withTimeout(clock, 10, Promise.resolve(1))).toBe(1);
    await clock.advance(0);
    expect(clock.pendingTimers).toBe(0);
  });

  it('fails when the result is late', async () => {
    const clock = new ManualClock();
    const result = withTimeout(clock, 10, clock.sleep(11)).catch(String);
    await clock.advance(11);
    expect(await result).toBe('Error: it took longer than 10 ms');
  });
});

describe('a stoppable clock', () => {
  it('ends its own timers, present and future, and no others', async () => {
    const shared = new ManualClock();
    const own = stoppableClock({ ...realClock, schedule: shared.schedule.bind(shared) });
    const fired: string[] = [];
    own.schedule(5, () => fired.push('in time'));
    own.schedule(20, () => fired.push('pending'));
    shared.schedule(20, () => fired.push('other'));
    await shared.advance(10);
    own.stop();
    own.schedule(1, () => fired.push('later'));
    await shared.advance(100);
    expect(fired).toEqual(['in time', 'other']);
  });
});
