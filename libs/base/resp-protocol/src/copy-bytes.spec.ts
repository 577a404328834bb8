import { expect, it } from '@jest/globals';
import { copyBytes } from './copy-bytes.ts';

it.each([
  ['text', '6b697769206672756974'],
  ['signalling NaNs', '010000000000f07f41'],
  ['quiet NaNs', 'ffffffffffffffff41'],
  ['negative zeros and subnormal numbers', '00000000000000800100'],
])('copyBytes keeps every bit of %s, and touches nothing else', (_, pattern) => {
  const source = Buffer.alloc(620, pattern, 'hex');
  for (let length = 0; length <= 600; length++) {
    const from = length % 11;
    const to = length % 7;
    const target = Buffer.alloc(620, '.');
    const expected = Buffer.alloc(620, '.');
    source.copy(expected, to, from, from + length);
    copyBytes(new DataView(source.buffer), from, new DataView(target.buffer), to, length);
    expect(target.toString('hex')).toBe(expected.toString('hex'));
  }
});
