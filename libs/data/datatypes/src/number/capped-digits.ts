/** The digits of 2^64 - 1. */
const digitsMax = 20;

/**
 * The value of decimal digits, or 2^64 if they are more than 64 bits can have. `BigInt` alone would
 * take minutes for a long text, or throw.
 */
export function cappedDigits(digits: string): bigint {
  const first = digits.search(/[1-9]/);
  if (first < 0) return 0n;
  return digits.length - first > digitsMax ? 2n ** 64n : BigInt(digits.slice(first));
}
