import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { estimateJson, jsonBytesBound } from './estimate-json.ts';
import { formatJson } from './format-json.ts';
import { bytesOf } from './item-tree.ts';
import { parseJson } from './parse-json.ts';

const members = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`m${i}`, { a: i }]));

it.each([
  '[[], {}, 1, -12345678, 1234567890, 0.5, 2.0, true, null]',
  '{ "name": "a [long], quoted: text", "": "x" }',
  JSON.stringify(members),
])('is exact for %s', (text) => {
  expect(estimateJson(text, Infinity)).toBe(bytesOf(parseJson(text)));
});

it('never refuses a value that would fit', async () => {
  await fc.assert(
    fc.property(fc.json(), (json) => {
      const text = Buffer.from(json).toString('latin1');
      const bytes = bytesOf(parseJson(text));
      expect(estimateJson(text, Infinity)).toBeLessThanOrEqual(bytes);
      expect(jsonBytesBound(text.length)).toBeGreaterThanOrEqual(bytes);
    }),
  );
});

it('ends as soon as the limit is passed', () => {
  expect(estimateJson(`[${'[],'.repeat(1000)}0]`, 200)).toBe(2 * bytesOf(parseJson('[]')));
});

it('has long texts written as they were read', () => {
  const rows = Array.from({ length: 9000 }, (_, i) => [i, '\n'.repeat(i % 300)]);
  const text = JSON.stringify({ rows, long: `\n${'x'.repeat(2 ** 21)}`, last: 1 });
  expect(formatJson(parseJson(text)) === text).toBe(true);
  expect(() => formatJson(parseJson(text), null, text.length - 1)).toThrow('may take up to');
});
