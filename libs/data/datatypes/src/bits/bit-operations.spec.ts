import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { ByteString, Latin1Buffer } from '../string/byte-strings.ts';
import { chunkBytes, ChunkedString } from '../string/chunked-string.ts';
import { plainKernels, webAssemblyKernels } from './bit-kernels.ts';
import { combinedBlock, populationCount } from './bit-operations.ts';
import type { BitOperation } from './bit-operations.ts';

const forms: ((text: string) => ByteString)[] = [
  (text) => text,
  (text) => new ChunkedString(text),
  (text) => {
    const bytes = Buffer.from(`foreign${text}foreign`, 'latin1') as Latin1Buffer;
    return { bytes, from: 7, length: text.length };
  },
];

const offset = fc.oneof(fc.nat(130), fc.nat(5 * chunkBytes));
const source = fc
  .tuple(fc.uint8Array({ minLength: 1 }), offset, fc.constantFrom(...forms))
  .map(([pattern, length, form]) => {
    const bytes = Buffer.alloc(length, pattern);
    return { bytes, value: form(bytes.toString('latin1')) };
  });

const models: Record<BitOperation, (a: number, b: number, c: number) => number> = {
  AND: (a, b, c) => a & b & c,
  OR: (a, b, c) => a | b | c,
  XOR: (a, b, c) => a ^ b ^ c,
  NOT: (a) => ~a,
  DIFF: (a, b, c) => a & ~(b | c),
  DIFF1: (a, b, c) => ~a & (b | c),
  ANDOR: (a, b, c) => a & (b | c),
  ONE: (a, b, c) => (a ^ b ^ c) & ~(a & b & c),
};

describe.each([
  ['WebAssembly', webAssemblyKernels()],
  ['JavaScript', plainKernels()],
])('in %s, for strings of any form', (_name, kernels) => {
  it('populationCount counts the ones of a range', async () => {
    await fc.assert(
      fc.property(source, offset, offset, ({ bytes, value }, from, length) => {
        let ones = 0;
        for (const byte of bytes.subarray(from, from + length)) {
          for (let bit = 0; bit < 8; bit++) ones += (byte >> bit) & 1;
        }
        expect(populationCount(value, from, from + length, kernels)).toBe(ones);
      }),
    );
    expect(populationCount('\xff'.repeat(1e5), 0, 1e5, kernels)).toBe(8e5);
  });

  it.each(Object.keys(models) as BitOperation[])(
    '%s pads short sources with zeros',
    async (name) => {
      const length = fc.integer({ min: 1, max: chunkBytes });
      await fc.assert(
        fc.property(source, source, source, offset, length, (a, b, c, from, count) => {
          const expected = Buffer.alloc(count).map((_, i) =>
            models[name](a.bytes[from + i] ?? 0, b.bytes[from + i] ?? 0, c.bytes[from + i] ?? 0),
          );
          const block = combinedBlock(
            name,
            [a.value, b.value, c.value],
            from,
            from + count,
            kernels,
          );
          expect(block.equals(expected)).toBe(true);
        }),
        { numRuns: 50 },
      );
    },
  );
});
