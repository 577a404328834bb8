import { expect, it } from '@jest/globals';
import { Pace } from './pace.ts';

/** Does ten seconds of work in pieces. Returns the part of the time in which it worked. */
async function shareOfTime(spareCores: number, isUrgent = false): Promise<number> {
  let nowMs = 0;
  let usedMs = 0;
  const pace = new Pace({
    now: () => nowMs,
    used: () => usedMs,
    idle: () => Math.max(0, spareCores * nowMs - usedMs),
    sleep: async (ms) => void (nowMs += ms),
  });
  if (isUrgent) pace.hurry();
  while (usedMs < 10_000) {
    nowMs += 10;
    usedMs += 10;
    await pace.yield();
  }
  return usedMs / nowMs;
}

it('work runs at full speed while the machine has cores to spare', async () => {
  expect(await shareOfTime(2)).toBeGreaterThan(0.95);
});

it('work goes on slowly on a busy machine', async () => {
  expect(await shareOfTime(0)).toBeCloseTo(0.125);
  expect(await shareOfTime(0.5)).toBeCloseTo(0.125);
});

it('urgent work does not rest', async () => {
  expect(await shareOfTime(0, true)).toBe(1);
});
