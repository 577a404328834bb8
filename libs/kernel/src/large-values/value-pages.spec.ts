import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { valuePages, ValueReader } from './value-pages.ts';

function read(pages: Iterable<Uint8Array>): unknown {
  const reader = new ValueReader();
  for (const page of pages) reader.add(page);
  return reader.value;
}

describe('a value in pages', () => {
  it('is read as it was written', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ stringUnit: 'binary' }), (value) => {
        expect(JSON.stringify(read(valuePages(value)))).toBe(JSON.stringify(value));
      }),
    );
  });

  it('keeps its bytes, because checkpoints store them', () => {
    const value = [null, false, true, 1, 'ÿ', '€', { a: [], b: undefined }];
    expect(Buffer.concat([...valuePages(value)]).toString('hex')).toBe(
      '06000102' + '03000000000000f03f' + '040100ff' + '050200ac20' + '0604010061060708' + '07',
    );
  });

  it.each(['\0', 'ÿ', 'a😀'])('has small pages, also for a long string of %j', (text) => {
    const value = { long: text.repeat(200_000), many: Array<string>(30_000).fill(text) };
    const pages = [...valuePages(value)];
    expect(Math.max(...pages.map(({ length }) => length))).toBeLessThan(100_000);
    expect(read(pages)).toEqual(value);
    expect(read([Buffer.concat(pages)])).toEqual(value);
    expect(() => read(pages.slice(0, -1))).toThrow('ends too early');
  });

  it('keeps a field named __proto__', () => {
    const text = '{"__proto__":{"a":1}}';
    expect(JSON.stringify(read(valuePages(JSON.parse(text))))).toBe(text);
  });

  it.each(['', '07', '060a', '0000', '0300', '040200ff'])('is refused as %j', (hex) => {
    expect(() => read([Buffer.from(hex, 'hex')])).toThrow();
  });
});
