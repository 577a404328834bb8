import { describe, expect, test } from '@jest/globals';
import { Backoff } from './backoff.ts';

const delays = (backoff: Backoff, count: number): number[] =>
  Array.from({ length: count }, () => backoff.nextDelayMs());

describe('Backoff', () => {
  test('retries at once, then doubles up to the maximum', () => {
    const backoff = new Backoff(100, 2000, { next: () => 0 });
    expect(delays(backoff, 8)).toEqual([0, 100, 200, 400, 800, 1600, 2000, 2000]);
  });

  test('shortens a pause by at most half', () => {
    const backoff = new Backoff(100, 2000, { next: () => 0.999 });
    const [first, second] = delays(backoff, 2);
    expect(first).toBe(0);
    expect(second).toBeCloseTo(50, 0);
  });

  test('starts over after a reset', () => {
    const backoff = new Backoff(100, 2000, { next: () => 0 });
    delays(backoff, 5);
    backoff.reset();
    expect(delays(backoff, 2)).toEqual([0, 100]);
  });

  test('gives later dials more time, up to four times as much', () => {
    const backoff = new Backoff(100, 2000, { next: () => 0 });
    const timeouts = Array.from({ length: 6 }, () => {
      const timeoutMs = backoff.dialTimeoutMs(1000);
      backoff.nextDelayMs();
      return timeoutMs;
    });
    expect(timeouts).toEqual([1000, 1000, 2000, 4000, 4000, 4000]);
    backoff.reset();
    expect(backoff.dialTimeoutMs(1000)).toBe(1000);
  });
});
