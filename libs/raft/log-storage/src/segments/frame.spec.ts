import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { FrameEncoder } from './frame-encoder.ts';
import { decodeFrame } from './frame.ts';

const salt = Buffer.from('any salt');

/** Decodes the first frame of a segment, and keeps nothing of that segment itself. */
function replaySegment() {
  const encoder = new FrameEncoder(4096);
  encoder.begin(crc32(salt), 7, [{ type: 'truncate', from: 3 }], 0);
  const segment = Buffer.alloc(2 ** 20);
  segment.set(encoder.finish([]));
  return { frame: decodeFrame(salt, segment, 0), memory: new WeakRef(segment.buffer) };
}

test('the last decoded frame does not keep its segment in memory', async () => {
  const { frame, memory } = replaySegment();
  // A weak reference holds its target until the end of the current task.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  expect(frame?.sequence).toBe(7);
  expect(memory.deref()?.byteLength).toBeUndefined();
});
