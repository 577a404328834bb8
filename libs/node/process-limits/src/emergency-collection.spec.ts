import { expect, it } from '@jest/globals';
import { EmergencyCollection } from './emergency-collection.ts';

const mebibyte = 1024 * 1024;
const checkMs = 50;

/** A process whose commands leave garbage while it is not collecting. Its sizes are in MiB. */
function runProcess({ limit = 512, live = 450, garbagePerSecond = 100, pauseMs = 100 }) {
  const state = { nowMs: 0, garbage: 0, peak: 0, collections: 0 };
  const emergency = new EmergencyCollection({
    residentBytes: () => (live + state.garbage) * mebibyte,
    limitBytes: () => limit * mebibyte,
    nowMs: () => state.nowMs,
    collectAtOnce() {
      state.garbage = 0;
      state.nowMs += pauseMs;
      state.collections++;
    },
  });
  while (state.nowMs < 10_000) {
    state.nowMs += checkMs;
    state.garbage += (garbagePerSecond * checkMs) / 1000;
    state.peak = Math.max(state.peak, live + state.garbage);
    emergency.check();
  }
  return { ...state, pausedShare: (state.collections * pauseMs) / state.nowMs };
}

it('keeps the garbage of fast writers below the limit', () => {
  expect(runProcess({ garbagePerSecond: 400 }).peak).toBeLessThan(512);
});

it('does not pause a large process that has more than 32 MiB left', () => {
  const { peak, collections } = runProcess({ limit: 16_384, live: 15_300 });
  expect({ peak, collections }).toEqual({ peak: 16_300, collections: 0 });
});

it('serves for half of the time, if collections do not end the emergency', () => {
  const { pausedShare } = runProcess({ live: 500, pauseMs: 200 });
  expect(pausedShare).toBeCloseTo(0.5, 1);
});

it('leaves a process alone that stays near its limit without new garbage', () => {
  expect(runProcess({ live: 500, garbagePerSecond: 0 }).collections).toBe(1);
});
