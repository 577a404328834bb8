import { expect, it } from '@jest/globals';
import { sectionText } from './reply-fields.ts';

it.each([
  ['a\r\nb:#', 'c\r\nd', 'a__b__:c d'],
  ['a', 'b\x1cc\xe2\x80\xa8d', 'a:b c d'],
  ['a', '\u010a', 'a:\xc4\x8a'],
])('the field %j with the value %j stays one line of INFO', (name, value, line) => {
  expect(sectionText('T', [[name, value]])).toBe(`# T\r\n${line}\r\n`);
});
