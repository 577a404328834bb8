import { expect, it } from '@jest/globals';
import { YoungGeneration } from './young-generation.ts';

/** The collections within 20 seconds. */
function collections(mebibytes: number, busyShare: number): number {
  let nowMs = 0;
  let count = 0;
  const young = new YoungGeneration({
    bytes: () => mebibytes * 1024 * 1024,
    times: () => ({ nowMs, busyMs: nowMs * busyShare }),
    collect: () => void count++,
  });
  for (; nowMs <= 20_000; nowMs += 1_000) young.shrinkWhenIdle();
  return count;
}

it('collects a large young generation every five seconds while the process idles', () => {
  expect(collections(32, 0.01)).toBe(4);
});

it('leaves a small one alone, and that of a busy process', () => {
  expect([collections(2, 0.01), collections(32, 0.2)]).toEqual([0, 0]);
});
