import { createHash } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { sha1 } from './sha1.ts';

it('equals the SHA-1 of Node.js for every length of the padding', () => {
  for (let length = 0; length < 200; length++) {
    const text = String.fromCharCode(...Array.from({ length }, (_, i) => (i * 37 + length) & 255));
    const expected = createHash('sha1').update(Buffer.from(text, 'latin1')).digest('hex');
    expect(sha1(text)).toBe(expected);
  }
});

it('hashes each character as one byte', () => {
  expect(sha1('\xff')).toBe('85e53271e14006f0265921d02d4d736cdc580b0b');
});
