import { describe, expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { WaitTimers } from './wait-timers.ts';

/** Begins a wait in each millisecond. Returns when each has ended, and how late. */
async function endsOf(count: number, timeoutMs: number, isCancelled?: (i: number) => boolean) {
  const clock = new ManualClock();
  const timers = new WaitTimers(clock);
  const ends: { atMs: number; lateMs: number }[] = [];
  for (let i = 0; i < count; i++) {
    const beganMs = clock.now();
    const cancel = timers.add(beganMs, timeoutMs, () =>
      ends.push({ atMs: clock.now(), lateMs: clock.now() - beganMs - timeoutMs }),
    );
    if (isCancelled?.(i) === true) cancel();
    await clock.advance(1);
  }
  await clock.advance(2 * timeoutMs);
  return ends;
}

describe('the time-outs of waiting commands', () => {
  it('are exact for a few waits', async () => {
    expect((await endsOf(20, 2000)).map(({ lateMs }) => lateMs)).toEqual(Array(20).fill(0));
  });

  it('come together for a crowd', async () => {
    const ends = await endsOf(2000, 2000);
    expect(ends).toHaveLength(2000);
    expect(new Set(ends.map(({ atMs }) => atMs)).size).toBeLessThan(60);
  });

  it.each([
    [100, 100 / 16],
    [60_000, 100],
  ])('of %d ms are never early, and at most %d ms late', async (timeoutMs, lateMsMax) => {
    const late = (await endsOf(300, timeoutMs)).map(({ lateMs }) => lateMs);
    expect(Math.min(...late)).toBe(0);
    expect(Math.max(...late)).toBeLessThanOrEqual(lateMsMax);
  });

  it('can each be cancelled, although they share a timer', async () => {
    expect(await endsOf(300, 2000, (i) => i % 3 === 0)).toHaveLength(200);
  });
});
