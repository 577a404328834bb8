import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from '@jest/globals';
import { ReplyEncoder } from './reply-encoder.ts';

function heapInUse(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return getHeapStatistics().used_heap_size;
}

it('a long reply of short values takes less heap than its own length', () => {
  const encoder = new ReplyEncoder();
  const before = heapInUse();
  for (let i = 0; i < 2_000_000; i++) encoder.bulk('element');
  expect(heapInUse() - before).toBeLessThan(encoder.length);
  expect([encoder.take()].flat().join('')).toBe('$7\r\nelement\r\n'.repeat(2_000_000));
});
