import { describe, expect, it } from '@jest/globals';
import { noBuffer, ReplyBufferPool } from './reply-buffer.ts';

describe('the pool of reply buffers', () => {
  it('lends the same buffer again, and never to two at once', () => {
    const pool = new ReplyBufferPool();
    const first = pool.grow(noBuffer, 0, 5000);
    pool.release(first, 5000);
    expect(pool.grow(noBuffer, 0, 10)).toBe(first);
    expect(pool.grow(noBuffer, 0, 10)).not.toBe(first);
  });

  it('keeps at most 8 MiB after a burst', () => {
    const pool = new ReplyBufferPool();
    const burst = Array.from({ length: 200 }, () => pool.grow(noBuffer, 0, 100_000));
    for (const buffer of burst) pool.release(buffer, 100_000);
    expect(pool.bytes).toBeLessThanOrEqual(8 * 1024 * 1024);
  });

  it('gives up a large buffer that only short replies use', () => {
    const pool = new ReplyBufferPool();
    pool.release(pool.grow(noBuffer, 0, 1_000_000), 1_000_000);
    for (let i = 0; i < 2000; i++) pool.release(pool.grow(noBuffer, 0, 40), 5);
    expect(pool.bytes).toBe(1024);
  });
});
