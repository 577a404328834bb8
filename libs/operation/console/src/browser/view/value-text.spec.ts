import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { editableOf, editedValue } from './value-text.ts';

test.each([
  ['a', 'a\né', 'a\n\xc3\xa9'],
  ['a\r\nb', 'a\nnew\nb\n', 'a\r\nnew\r\nb\r\n'],
  ['a\r\nb\nc\r\nd\n', 'A\nb\nc\nD\n', 'A\r\nb\nc\r\nD\n'],
  ['a\r\nb\nc\r\nd\n', 'b\nc\n', 'b\nc\r\n'],
  ['a\r\nb\nc\r\nd\n', 'new\na\nb\nd\n', 'new\r\na\r\nb\nd\n'],
  ['a\r\nb\n\r\nd\n', '\na\nb\n\nd\n', '\r\na\r\nb\n\r\nd\n'],
])('%j, edited to %j, is stored as %j', (before, text, expected) => {
  expect(editedValue(before, text)).toBe(expected);
});

test('an edit stores the typed text, and an unedited text keeps its bytes', async () => {
  const values = fc.string({ unit: fc.constantFrom('a', 'b', '\n', '\r\n') });
  await fc.assert(
    fc.property(values, values, (before, other) => {
      const text = editableOf(other) as string;
      expect(editableOf(editedValue(before, text))).toBe(text);
      expect(editedValue(other, text)).toBe(other);
    }),
  );
});

test('a lone CR is not editable, because a text area would change it', () => {
  expect(['a\rb', 'a\r\r\nb'].map(editableOf)).toEqual([null, null]);
});
