import { describe, expect, it } from '@jest/globals';
import { Dice } from '../testing/dice.ts';
import { binaryLogarithm, exponential, naturalLogarithm, power } from './real-functions.ts';

const edges = [0, -0, 1, -1, Infinity, -Infinity, NaN];

function expectClose(actual: number, expected: number, error: number): void {
  if (Number.isFinite(expected) && expected !== 0) {
    expect(Math.abs(actual - expected)).toBeLessThanOrEqual(error * Math.abs(expected) + 1e-320);
  } else expect(actual).toBe(expected);
}

describe('the real functions', () => {
  it("agree with the engine's", () => {
    const dice = new Dice(1);
    const random = (twos: number) =>
      (1 + dice.below(1e9) / 1e9) * 2 ** (dice.below(2 * twos) - twos);
    const wide = [
      ...edges,
      Number.MIN_VALUE,
      Number.MAX_VALUE,
      ...dice.list(500, 500, () => random(1000)),
    ];
    for (const x of [...wide, ...dice.list(500, 500, () => random(10))]) {
      expectClose(naturalLogarithm(x), Math.log(x), 1e-15);
      expectClose(binaryLogarithm(x), Math.log2(x), 1e-15);
      expectClose(exponential(x), Math.exp(x), 1e-15);
      expectClose(exponential(-x), Math.exp(-x), 1e-15);
      const y = dice.pick([random(6), -random(6), dice.below(200) - 100]);
      if (Math.abs(x) !== 1) expectClose(power(x, y), x ** y, 5e-13);
      if (Math.abs(x) !== 1) expectClose(power(-x, y), (-x) ** y, 5e-13);
    }
  });

  it('are exact where the result is plain', () => {
    expect([power(10, 15), power(2, -3), power(2, 1000), power(9, 0.5), power(16, 0.25)]).toEqual([
      1e15,
      0.125,
      Number(1n << 1000n),
      3,
      2,
    ]);
    expect([binaryLogarithm(1024), naturalLogarithm(1), exponential(0)]).toEqual([10, 0, 1]);
    expect([power(1, NaN), power(-1, Infinity), power(-1, 1e300)]).toEqual([1, 1, 1]);
  });
});
