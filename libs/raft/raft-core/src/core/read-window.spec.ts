import { describe, expect, it } from '@jest/globals';
import { ReadWindow } from './read-window.ts';

/** How many requests leave if one is due every `gapMs`, after round trips of 100 ms apart. */
function sizeAfter(roundTripsMs: readonly number[], gapMs = 0): number {
  const window = new ReadWindow(1);
  roundTripsMs.forEach((ms, i) => window.answered(100 * i - ms, 100 * i));
  let inFlight = 0;
  for (let now = 100 * roundTripsMs.length; window.hasRoom(inFlight, now); now += gapMs, inFlight++)
    window.sent(now);
  return inFlight;
}

describe('the window for reads', () => {
  it('stays small between near nodes, also if load delays most answers', () => {
    expect([[], [1.5], [9, 0.5, 9, 9]].map((trips) => sizeAfter(trips, 5))).toEqual([1, 1, 1]);
  });

  it('grows with the round trip, up to a limit', () => {
    expect([4, 60, 900].map((ms) => sizeAfter([ms]))).toEqual([4, 60, 64]);
  });

  it('lets requests follow a burst at an even pace, up to a limit', () => {
    expect(sizeAfter([60], 1)).toBe(128);
  });

  it('forgets a short round trip after a minute', () => {
    const after = (length: number) => sizeAfter([0.5, ...Array.from({ length }, () => 60)]);
    expect([after(590), after(610)]).toEqual([1, 60]);
  });
});
