import { describe, expect, it } from '@jest/globals';
import type { Latin1Buffer } from '../records/bytes.ts';
import type { Counters } from '../statistics.ts';
import { PageCache } from './page-cache.ts';
import type { Page } from './page.ts';

/** A cache without room, and a block that an asynchronous read has brought nevertheless. */
function awaitedBlock(bytes: number) {
  const cache = new PageCache({ cacheBytes: 0 } as Counters, Infinity);
  cache.bytesMax = 0;
  const page = { isDead: false, cachedSummary: null, cachedBlocks: null } as Page;
  cache.addBlock(page, 0, Buffer.alloc(bytes) as Latin1Buffer, true);
  const isCachedAfter = (isUse: boolean): boolean => {
    cache.block(page, 0, isUse);
    cache.settle();
    return cache.block(page, 0, false) !== null;
  };
  return { cache, isCachedAfter };
}

describe('The cache of pages', () => {
  it('keeps a small awaited block beyond its budget', () => {
    expect(awaitedBlock(4096).isCachedAfter(true)).toBe(true);
  });

  it('keeps a large awaited block only until an operation has used it', () => {
    const { isCachedAfter } = awaitedBlock(100_000);
    expect([isCachedAfter(false), isCachedAfter(true)]).toEqual([true, false]);
  });

  it.each([-1, NaN])('refuses a budget of %d bytes', (bytes) => {
    expect(() => (awaitedBlock(1).cache.bytesMax = bytes)).toThrow(RangeError);
  });
});
