import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { byteStringOf, shown, textOf } from './byte-text.ts';

describe('text and byte strings', () => {
  test('any visible text survives the way to the server and back', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme' }), (text) => {
        const byteString = byteStringOf(text);
        expect(byteString).toBe(Buffer.from(text, 'utf8').toString('latin1'));
        expect(textOf(byteString)).toBe(text);
      }),
    );
  });

  test.each([
    ['\xff\x00a', '\\xff\\x00a'],
    ['line\nbreak', 'line\nbreak'],
    ['\x1b[31mred', '\\x1b[31mred'],
    ['back\\slash\x00', 'back\\x5cslash\\x00'],
  ])('%j is shown as %j', (byteString, expected) => {
    expect(shown(byteString)).toBe(expected);
  });
});
