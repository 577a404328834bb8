import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

class Hidden {
  readonly #items: number[];

  constructor(...items: number[]) {
    this.#items = items;
  }

  [Symbol.iterator]() {
    return this.#items.values();
  }
}

// `toThrow` and `not` have no shortcut, so Jest itself judges these.
describe('the shortcuts of `expect` in tools/jest', () => {
  it.each<[unknown, unknown]>([
    [0, -0],
    [1, '1'],
    [null, {}],
    [[], {}],
    [[], [1]],
    [[[1]], [[2]]],
    [{ a: 1 }, { a: 1, b: 2 }],
    [{ a: undefined }, { b: 1 }],
    [{}, { [Symbol.for('a')]: 1 }],
    [Buffer.of(1), Buffer.of(2)],
    [new Set([1]), new Set([2])],
    [new Date(1), new Date(2)],
    [new Hidden(1), new Hidden(2)],
  ])('tell %p from %p', (a, b) => {
    expect(() => expect(a).toEqual(b)).toThrow('toEqual');
    expect(() => expect(b).toEqual(a)).toThrow('toEqual');
    expect(() => expect(a).toBe(b)).toThrow('toBe');
  });

  it.each([
    'toBe',
    'toEqual',
    'toBeLessThan',
    'toBeLessThanOrEqual',
    'toBeGreaterThan',
    'toBeGreaterThanOrEqual',
  ] as const)('fail %s whenever Jest does', async (name) => {
    const number = fc.constantFrom(-0, 0, 1, NaN);
    await fc.assert(
      fc.property(number, number, (a, b) => {
        expect(() => [expect(a)[name](b), expect(a).not[name](b)]).toThrow(name);
      }),
    );
  });
});
