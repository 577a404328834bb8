import { describe, expect, it } from '@jest/globals';
import { positionOf, RecordView } from '../records/record-view.ts';
import { Memtable } from './memtable.ts';
import { MemtableMemory } from './record-heap.ts';

describe('a memtable', () => {
  it('finds exactly its records while its filter grows, and returns all memory', () => {
    const counters = { dirtyBytes: 0 };
    const memtable = new Memtable(new MemtableMemory(counters));
    const view = new RecordView();
    for (const scale of [2 ** 14, 1 / 3]) {
      const positions = Array.from({ length: 30_000 }, (_, n) =>
        positionOf(Math.imul(n, 0x2c1b3c6d) * scale, ''),
      );
      for (const position of positions.slice(0, 25_000)) memtable.put(position, 1, view);
      const found = positions.map((position) => memtable.find(position, view));
      expect([found.indexOf(false), found.lastIndexOf(true)]).toEqual([25_000, 24_999]);
      memtable.release();
      expect(counters.dirtyBytes).toBe(0);
    }
  });
});
