import { describe, expect, it } from '@jest/globals';
import type { Ledger } from './ledger.ts';
import type { MemoryCapacity } from './limits.ts';
import { MemberReports, validMs } from './member-reports.ts';

describe('a leader with data on disk, beside a voter whose heap is full', () => {
  const smallHeap = { heapBytes: 1000, totalBytes: Infinity };

  /** Returns a function that takes a report, and tells down to which size the leader evicts. */
  function leader() {
    const data = { disk: {}, contentBytes: 0 };
    const reports = new MemberReports({ data } as unknown as Ledger);
    return (atMs: number, contentBytes: number, capacity: MemoryCapacity | null = smallHeap) => {
      data.contentBytes = contentBytes;
      const pressure = capacity === null ? 'none' : 'full';
      reports.add(
        '2',
        { pressure, capacity, cause: '', fullDisk: null, headroom: undefined },
        atMs,
      );
      reports.review(['2'], atMs);
      return contentBytes - reports.excess('memory');
    };
  }

  it('keeps its target while writers outpace eviction, and lowers it as the data shrinks', () => {
    const targetAt = leader();
    const sizes = [2560, 2600, 2700, 2304];
    expect(sizes.map((bytes, i) => targetAt(100 * i, bytes))).toEqual([2550, 2550, 2550, 2295]);
  });

  it('forgets the target when the voter has had free memory, or has been silent', () => {
    const targetAt = leader();
    targetAt(0, 256);
    targetAt(100, 256, null);
    expect(targetAt(200, 2560)).toBe(2550);
    expect(targetAt(201 + validMs.complaint, 5120)).toBe(5100);
  });
});
