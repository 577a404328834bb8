import { describe, expect, it } from '@jest/globals';
import { StallWatch } from './stall-watch.ts';

/** Samples 100 ms apart. Each has the pulses and the CPU time so far. */
function states(...samples: readonly (readonly [number, number])[]): string[] {
  const watch = new StallWatch(300);
  return samples.map(([pulses, cpuMs], i) => watch.observe({ nowMs: 100 * i, pulses, cpuMs }));
}

describe('an event loop', () => {
  it('is busy while it computes, up to the time-out of each stall', () => {
    expect(states([1, 0], [1, 100], [1, 110], [1, 200], [2, 300], [2, 400]).join(' ')).toBe(
      'running busy busy hung running busy',
    );
  });

  it('is hung at once when it is blocked without computing', () => {
    expect(states([1, 0], [1, 1], [2, 1])).toEqual(['running', 'hung', 'running']);
  });
});
