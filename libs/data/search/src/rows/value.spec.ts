import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { formatExact, formatRounded, numberOf } from './value.ts';

const doubles = fc.double({ noNaN: true, noDefaultInfinity: true });

it('a stored number reads back as the same double', async () => {
  await fc.assert(
    fc.property(doubles, (number) => numberOf(formatExact(number)) === number),
    { numRuns: 5000 },
  );
});

it('a computed number keeps twelve digits and its exponent', async () => {
  await fc.assert(
    fc.property(doubles, (number) => {
      const error = Math.abs(Number(formatRounded(number)) - number);
      return error <= Math.abs(number) * 5.01e-12 + Number.MIN_VALUE;
    }),
    { numRuns: 5000 },
  );
});

// Compared with C's printf.
it.each([
  [2.3283064365386963e-10, '2.32830643654e-10'],
  [1.23456789012345e100, '1.23456789012e+100'],
  [1234567890.125, '1234567890.12'],
  [0.00001, '1e-05'],
])('the computed number %d is %s', (number, text) => {
  expect(formatRounded(number)).toBe(text);
});
