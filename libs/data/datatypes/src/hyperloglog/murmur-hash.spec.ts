import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { murmurHash64 } from './murmur-hash.ts';

const mask = 2n ** 64n - 1n;
const multiplier = 0xc6a4a7935bd1e995n;
const times = (a: bigint) => (a * multiplier) & mask;
const mixed = (a: bigint) => a ^ (a >> 47n);

/** A direct implementation of the definition, with 64-bit integers. */
function reference(text: string): bigint {
  const bytes = Buffer.from(text, 'latin1');
  let hash = 0xadc83b19n ^ times(BigInt(bytes.length));
  let at = 0;
  for (; at + 8 <= bytes.length; at += 8) {
    hash = times(hash ^ times(mixed(times(bytes.readBigUInt64LE(at)))));
  }
  if (at < bytes.length) {
    for (let i = at; i < bytes.length; i++)
      hash ^= BigInt(bytes[i] as number) << BigInt(8 * (i - at));
    hash = times(hash);
  }
  return mixed(times(mixed(hash)));
}

it('equals MurmurHash64A for any number of bytes', async () => {
  const bytes = fc.array(fc.integer({ min: 0, max: 255 }), { maxLength: 40 });
  await fc.assert(
    fc.property(bytes, (codes) => {
      const text = String.fromCharCode(...codes);
      const { lower, upper } = murmurHash64(text);
      expect((BigInt(upper) << 32n) | BigInt(lower)).toBe(reference(text));
    }),
    { numRuns: 2000 },
  );
});
