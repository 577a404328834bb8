import { expect, it } from '@jest/globals';
import { sectionText } from './reply-fields.ts';

it.each([
  ['a\r\nb:#', 'c\r\nd', 'a__b__:c d'],
  ['a', 'b\x1cc\xe2\x80\xa8d', 'a:b c d'],
  ['a', '\u010a', 'a:\xc4\x8a'],
])('the field %j with the value %j stays one line of INFO', (name, value, line) => {
  expect(sectionText('T', [[name, value]])).toBe(`# T\r\n${line}\r\n`);
});

it('a section shows its present fields, whatever it showed before', () => {
  const shown = (fields: Record<string, number>) => sectionText('T', [fields]);
  expect(shown({ a: 1, b: 1 })).toBe('# T\r\na:1\r\nb:1\r\n');
  expect(shown({ a: 1, b: 2 })).toBe('# T\r\na:1\r\nb:2\r\n');
  expect(shown({ a: 1 })).toBe('# T\r\na:1\r\n');
  expect(shown({ a: 1, b: 2 })).toBe('# T\r\na:1\r\nb:2\r\n');
  expect(shown({ b: 1 })).toBe('# T\r\nb:1\r\n');
  expect(shown({ b: 1, c: 3 })).toBe('# T\r\nb:1\r\nc:3\r\n');
});
