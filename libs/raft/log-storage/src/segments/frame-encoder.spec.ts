import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { packr } from '../database/record.ts';
import { FrameEncoder } from './frame-encoder.ts';
import { decodeFrame, frameHeadBytes } from './frame.ts';
import { entryKinds } from './log-change.ts';
import type { LogChange } from './log-change.ts';

const salt = Buffer.from('any salt');
const edges = [2 ** 7, 2 ** 8, 2 ** 16, 2 ** 31, 2 ** 32].flatMap((edge) => [edge - 1, edge]);
const number = fc.oneof(fc.nat(300), fc.constantFrom(...edges), fc.nat(2 ** 50));
const kind = fc.constantFrom(...entryKinds);
const head = fc.record({ term: number, kind, bytes: number, checksum: number });
const change: fc.Arbitrary<LogChange> = fc.oneof(
  fc.tuple(number, fc.array(head, { minLength: 1 })).map(([first, heads]): LogChange => ({
    type: 'entries',
    heads: heads.map((one, i) => ({ ...one, index: first + i })),
  })),
  fc.record({
    type: fc.constant('hardState'),
    hardState: fc.record({
      term: number,
      votedFor: fc.option(fc.string({ unit: 'binary', size: 'medium' })),
      commitIndex: number,
    }),
  }),
  fc.record({ type: fc.constant('truncate'), from: number }),
);

function check(
  encoder: FrameEncoder,
  sequence: number,
  changes: LogChange[],
  data: Uint8Array[],
): void {
  const joined = Buffer.concat(data);
  const bytes = encoder.begin(crc32(salt), sequence, changes, joined.length);
  const frame = Buffer.from(encoder.finish(data));
  const dataOffset = bytes - joined.length;
  expect(decodeFrame(salt, frame, 0)).toEqual({ sequence, changes, bytes, dataOffset });
  expect(frame.subarray(dataOffset).equals(joined)).toBe(true);
  const packed = frame.subarray(frameHeadBytes, dataOffset);
  expect(packed.equals(packr.pack(packr.unpack(packed)))).toBe(true);
}

test.each([32, 100, 4096])(
  'frames have the bytes of msgpackr, with a buffer of %d',
  async (bytes) => {
    const encoder = new FrameEncoder(bytes);
    const changes = fc.array(change, { maxLength: 20, size: 'max' });
    await fc.assert(
      fc.property(fc.tuple(number, changes, fc.array(fc.uint8Array())), (frame) =>
        check(encoder, ...frame),
      ),
    );
  },
);

test('a frame holds more entries than an array of 16 bits', () => {
  const entry = { term: 1, kind: 'noop', bytes: 0, checksum: 0 } as const;
  const heads = Array.from({ length: 2 ** 14 }, (_, index) => ({ ...entry, index }));
  check(new FrameEncoder(4096), 1, [{ type: 'entries', heads }], []);
});
