import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { boundedJson, surelyFitsJson } from './bounded-json.ts';

describe('boundedJson', () => {
  it('gives the bytes of JSON.stringify up to the limit, and null beyond it', () => {
    const long = '\0"ÿ'.repeat(50_000);
    const value = { a: [], b: undefined, c: [[long, 1], undefined], d: Array(40_000).fill({}) };
    const json = Buffer.from(JSON.stringify(value));
    expect(boundedJson(value, json.length)?.equals(json)).toBe(true);
    expect(boundedJson(value, json.length - 1)).toBeNull();
  });

  it('keeps a character whose halves fall into two pieces', () => {
    const text = `a${'😀'.repeat(50_000)}`;
    expect(JSON.parse(String(boundedJson(text, Infinity)))).toBe(text);
  });

  it('gives up early on a value whose JSON is longer than a string can be', () => {
    expect(boundedJson(Array(1000).fill('\0'.repeat(2 ** 20)), 2 ** 20)).toBeNull();
  });
});

describe('surelyFitsJson', () => {
  it('never accepts a value whose JSON is too long', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ stringUnit: 'binary' }), (value) => {
        expect(surelyFitsJson(value, Buffer.byteLength(JSON.stringify(value)) - 1)).toBe(false);
      }),
    );
  });
});
