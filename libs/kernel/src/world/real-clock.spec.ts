import { describe, expect, it, jest } from '@jest/globals';
import { afterMoment, atMoment, momentAt, realClock } from './real-clock.ts';

const livingTimers = () =>
  process.getActiveResourcesInfo().filter((one) => one === 'Timeout').length;
const mapAfter = (ms: number) => 100 * Math.ceil((performance.now() + ms) / 100);

describe('the timers that are due at one moment', () => {
  it('are those of its first moments', () => {
    expect([199.9, 200, 201.2, 202].map(momentAt)).toEqual([null, 200, 200, null]);
  });

  it('share one timer, which keeps the process alive only for those who ask for it', () => {
    const atMs = mapAfter(3_600_000);
    const before = livingTimers();
    const counts: number[] = [];
    const count = () => counts.push(livingTimers() - before);
    const cancels = [false, true, true].map((keepsAlive) => {
      const cancel = atMoment(atMs, keepsAlive, () => undefined);
      count();
      return cancel;
    });
    for (const cancel of cancels.reverse()) {
      cancel();
      cancel();
      count();
    }
    expect(counts).toEqual([0, 1, 1, 1, 0, 0]);
  });

  it('run in order, each with its promises, and can still cancel each other', async () => {
    const atMs = mapAfter(50);
    const calls: string[] = [];
    const schedule = (callback: () => void) => afterMoment(atMs, callback);
    const first = new Promise<void>(schedule).then(() => {
      calls.push('first');
      cancelSecond();
    });
    const cancelSecond = schedule(() => calls.push('second'));
    await Promise.all([first, new Promise<void>(schedule).then(() => calls.push('third'))]);
    expect(calls).toEqual(['first', 'third']);
  });
});

describe('Node.js gets a delay within its range', () => {
  it.each([
    ['a moment that has passed', () => atMoment(performance.now() - 500, true, () => undefined)],
    ['a month', () => realClock.schedule(30 * 86_400_000, () => undefined)],
    ['ever', () => realClock.schedule(Infinity, () => undefined)],
  ])('for %s', (_, start) => {
    const spy = jest.spyOn(globalThis, 'setTimeout');
    start()();
    const delayMs = spy.mock.calls[0]?.[1];
    spy.mockRestore();
    expect(delayMs).toBeGreaterThan(0);
    expect(delayMs).toBeLessThan(2 ** 31);
  });
});
