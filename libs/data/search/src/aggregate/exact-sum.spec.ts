import { describe, expect, it } from '@jest/globals';
import { Dice } from '../testing/dice.ts';
import { addSum, addToSum, emptySum, roundedSum } from './exact-sum.ts';

function sumOf(...lists: number[][]): number {
  const total = emptySum();
  for (const list of lists) {
    const sum = emptySum();
    for (const number of list) addToSum(sum, number);
    addSum(total, sum);
  }
  return roundedSum(total);
}

describe('an exact sum', () => {
  it('is the rounded sum of integers of any size, in any order and division', () => {
    const dice = new Dice(1);
    for (let round = 0; round < 500; round++) {
      const twos = dice.pick([10, 80, 990]);
      const integers = dice.list(
        1,
        20,
        () => BigInt(dice.below(2e9) - 1e9) << BigInt(dice.below(twos)),
      );
      const expected = Number(integers.reduce((a, b) => a + b));
      const numbers = integers.map(Number);
      const cut = dice.below(numbers.length);
      expect(sumOf(numbers)).toBe(expected);
      expect(sumOf(numbers.slice(cut).reverse(), numbers.slice(0, cut))).toBe(expected);
    }
  });

  it.each([
    [[], 0],
    [Array.from({ length: 10 }, () => 0.1), 1],
    [[1e100, 1, -1e100], 1],
    [[2 ** 53, 1, 2 ** -100], 2 ** 53 + 2],
    [[1.7e308, 1.7e308, -1.7e308], 1.7e308],
    [[1e300, Number.MIN_VALUE, -1e300], Number.MIN_VALUE],
    [[1.7e308, 1.7e308], Infinity],
    [[Infinity, 1, -Infinity], NaN],
  ])('adds %j up to %d', (numbers, sum) => expect(sumOf(numbers)).toBe(sum));
});
