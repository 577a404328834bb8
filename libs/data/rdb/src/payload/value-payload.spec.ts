import { expect, it } from '@jest/globals';
import { StreamValue } from '@kiwi/datatypes';
import * as fc from 'fast-check';
import { deserialize, MalformedPayload, serialize } from '../index.ts';
import { crc64, readListpack, sealPayload, writeListpack } from '../testing/index.ts';

const bytes = fc.string({
  unit: fc.integer({ min: 0, max: 255 }).map((n) => String.fromCharCode(n)),
});

/** Elements in all encodings. */
const elements = fc.array(
  fc.oneof(
    bytes,
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(String),
    fc.integer({ min: -5000, max: 5000 }).map(String),
    fc.constantFrom('x'.repeat(63), 'x'.repeat(64), 'x'.repeat(130), 'x'.repeat(4096), '-0', '01'),
    fc.integer({ min: 10_000, max: 40_000 }).map((length) => 'y'.repeat(length)),
  ),
  { maxLength: 12 },
);

it('the checksum is the CRC-64 of Jones', () => {
  expect(crc64(Buffer.from('123456789'))).toBe(0xe9c6d914c4b8d9can);
});

it('a listpack holds any strings and integers', async () => {
  await fc.assert(
    fc.property(elements, (items) => {
      expect(readListpack(writeListpack(items))).toEqual(items);
    }),
  );
});

/** Random bytes after each type, with a valid footer. */
const sealed = fc
  .tuple(fc.integer({ min: 0, max: 26 }), fc.oneof(bytes, elements.map(wrapped)))
  .map(([type, body]) => sealPayload(Buffer.from(String.fromCharCode(type) + body, 'latin1'), 10));

/** Encodes a listpack of the items as an RDB string. */
function wrapped(items: readonly string[]): string {
  const listpack = writeListpack(items);
  const { length } = listpack;
  return `\x80${String.fromCharCode(length >>> 24, (length >>> 16) & 255, (length >>> 8) & 255, length & 255)}${listpack}`;
}

it('invalid bytes do not crash the reader', async () => {
  await fc.assert(
    fc.property(sealed, (payload) => {
      try {
        deserialize(payload);
      } catch (error) {
        expect(error).toBeInstanceOf(MalformedPayload);
      }
    }),
    { numRuns: 2000 },
  );
});

it('a stream entry may have more fields than a function can have arguments', () => {
  const fields = Array.from({ length: 140_000 }, (_, i) => `${i}`);
  const stream = new StreamValue();
  stream.append({ ms: 1, seq: 0 }, ['only', 'one'], 0);
  stream.append({ ms: 2, seq: 0 }, fields, 0);
  stream.append({ ms: 3, seq: 0 }, fields, 0);
  const payload = serialize(stream);
  expect(serialize(deserialize(payload) as StreamValue) === payload).toBe(true);
});
