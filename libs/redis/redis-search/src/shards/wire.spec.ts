import { describe, expect, it } from '@jest/globals';
import { finish } from '@kiwi/keyspace';
import { decode, encode, tooLarge } from './wire.ts';

const travelled = (value: unknown) => finish(decode(finish(encode(value))));

describe('what travels between shards', () => {
  it.each([
    [[0, -0, 0.1 + 0.2, 5e-324, -1e308, Infinity, -Infinity, NaN]],
    [['', ';', 's3;', '\0\xff\r\n']],
    [[null, undefined, true, false]],
    [{ a: [[], {}, [[1]]], b: new Map([['k', new Map([['', { c: [] }]])]]), d: 1 }],
    [JSON.parse('{"__proto__": {"x": 1}}') as unknown],
    [null],
  ])('arrives as it was (%#)', (value) => {
    expect(travelled(value)).toStrictEqual(value);
  });

  it('is written and read in steps', () => {
    const rows = Array.from({ length: 5_000 }, (_, n) => [n, 'x']);
    expect([...encode(rows)].length).toBeGreaterThan(5);
    expect([...decode(finish(encode(rows)))].length).toBeGreaterThan(5);
  });

  it('has a limit, and no value that would arrive as another', () => {
    expect(() => finish(encode(['x'.repeat(60), 'y'.repeat(60)], 100))).toThrow(tooLarge.message);
    expect(() => finish(encode(new Set()))).toThrow('cannot travel');
  });

  it.each(['', 'a2;n1;', 'n1;n2;', 's9;ab', 'a-1;', 'a99999999;', 'x1;a'])('refuses %p', (text) => {
    expect(() => finish(decode(text))).toThrow('malformed');
  });
});
