import { describe, expect, it } from '@jest/globals';
import { QuickReads } from './quick-reads.ts';

function disk() {
  const state = { nowMs: 0, afterTurn: [] as (() => void)[] };
  const reads = new QuickReads(
    () => state.nowMs,
    (task) => state.afterTurn.push(task),
  );
  return {
    /** Whether a read of this duration runs on the main thread. */
    blocks: (durationMs: number, bytes = 4096) =>
      reads.attempt(bytes, () => (state.nowMs += durationMs)) !== null,
    endTurn(pauseMs = 0) {
      state.nowMs += pauseMs;
      for (const task of state.afterTurn.splice(0)) task();
    },
  };
}

describe('quick reads', () => {
  it('block for a fifth of a millisecond in each turn', () => {
    const { blocks, endTurn } = disk();
    expect([0.08, 0.08, 0.08, 0.08].map((ms) => blocks(ms))).toEqual([true, true, true, false]);
    endTurn();
    expect(blocks(0.08)).toBe(true);
  });

  it('leave a slow disk to the threads, and try it again later', () => {
    const { blocks, endTurn } = disk();
    expect(blocks(10)).toBe(true);
    endTurn(150);
    expect(blocks(10)).toBe(false);
    endTurn(100);
    expect(blocks(10)).toBe(true);
  });

  it('count the time of blocking reads too', () => {
    let nowMs = 0;
    const reads = new QuickReads(
      () => nowMs,
      () => undefined,
    );
    const isAllowedAfter = (ms: number) => reads.run(() => (nowMs += ms)) > 0 && reads.isAllowed;
    expect([isAllowedAfter(0.15), isAllowedAfter(0.15)]).toEqual([true, false]);
  });

  it('leave large reads to the threads', () => {
    expect(disk().blocks(0, 1024 * 1024)).toBe(false);
  });
});
