import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { Arena } from './arena.ts';

describe('Arena', () => {
  it('keeps the bytes of every item until it is released, and then drops its slabs', async () => {
    const step = fc.oneof(fc.integer({ min: 1, max: 40_000 }), fc.integer({ min: -50, max: 0 }));
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
        const arena = new Arena();
        const items: { slab: number; at: number; length: number; mark: number }[] = [];
        const release = (index: number): void => {
          for (const { slab, at, length, mark } of items.splice(index, 1)) {
            const bytes = arena.bytes[slab]?.subarray(at, at + length);
            expect(bytes?.equals(Buffer.alloc(length, mark))).toBe(true);
            arena.release(slab, at, length);
          }
        };
        steps.forEach((length, mark) => {
          if (length <= 0) return release(-length % Math.max(1, items.length));
          const at = arena.allocate(length);
          arena.bytes[arena.head.number]?.fill(mark, at, at + length);
          items.push({ slab: arena.head.number, at, length, mark });
        });
        expect(arena.liveBytes).toBe(items.reduce((sum, { length }) => sum + length, 0));
        while (items.length > 0) release(0);
        arena.seal();
        expect([arena.liveBytes, arena.usedBytes, arena.slabs.size]).toEqual([0, 0, 0]);
      }),
    );
  });

  it.each([
    { itemBytes: 60_000, isCounted: false },
    { itemBytes: 3_000_000, isCounted: true },
  ])('asks for a collection only for slabs of the system: %j', ({ itemBytes, isCounted }) => {
    const arena = new Arena();
    const at = arena.allocate(itemBytes);
    arena.release(arena.head.number, at, itemBytes);
    arena.seal();
    arena.trim();
    expect(arena.droppedBytes > 0).toBe(isCounted);
  });

  it('leaves no gap when the newest item is released or resized', () => {
    const arena = new Arena();
    const first = arena.allocate(10);
    const second = arena.allocate(20);
    expect(arena.resize(0, first, 10, 11)).toBe(false);
    expect(arena.resize(0, second, 20, 30)).toBe(true);
    arena.release(0, second, 30);
    expect([arena.allocate(5), arena.wastedBytes]).toEqual([second, 0]);
  });
});
