import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { LiveHeap, onMajorCollection } from './live-heap.ts';

/** A heap whose last collection has left 900 bytes. A forced one takes 100 ms. */
function heapWith(liveBytes: number) {
  const state = { liveBytes, usedBytes: 950, nowMs: 0, collections: 0 };
  const heap = new LiveHeap({
    usedBytes: () => state.usedBytes,
    now: () => state.nowMs,
    collect: () => {
      state.usedBytes = state.liveBytes;
      state.nowMs += 100;
      state.collections++;
    },
  });
  heap.collected(900);
  return { heap, state };
}

describe('the live heap', () => {
  it('costs no collection while it is low', () => {
    const { heap, state } = heapWith(500);
    expect(heap.bytes(900, 0)).toBe(900);
    expect(state.collections).toBe(0);
  });

  it('is not high because of garbage that has survived a collection', () => {
    expect(heapWith(500).heap.bytes(800, 0)).toBe(500);
  });

  it.each([
    ['soon after deletions', 50, 2_000],
    ['later, if no estimate shows the change', 100, 20_000],
  ])('falls on an idle node %s', (_, estimatedBytes, pauseMs) => {
    const { heap, state } = heapWith(900);
    expect(heap.bytes(800, 100)).toBe(900);
    state.liveBytes = 400;
    state.nowMs += pauseMs - 1;
    expect(heap.bytes(800, estimatedBytes)).toBe(900);
    state.nowMs++;
    expect(heap.bytes(800, estimatedBytes)).toBe(400);
  });

  it('learns of the collections of V8', async () => {
    let bytes = 0;
    const cancel = onMajorCollection((used) => (bytes = used));
    const kept: number[][] = [];
    while (bytes === 0 || kept.length === 0) {
      kept.unshift(new Array<number>(1_000_000).fill(0.5));
      kept.splice(8);
      await nextTurn();
    }
    cancel();
    expect(bytes).toBeGreaterThan(8_000_000);
  });
});
