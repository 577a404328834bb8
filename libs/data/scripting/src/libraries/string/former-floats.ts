import { formatExponential, formatGeneral } from '@kiwi/datatypes';

// Logs before the sixth revision must replay with these two faults of `%e` and `%g`.

/** The most decimals that `toExponential` gives. */
const knownDigits = 100;

/** `%e`, which takes a number for a tie if its first 101 digits look like one. */
export function formerExponential(value: number, digits: number): string {
  const right = formatExponential(value, digits);
  if (!value.toExponential(digits + 1).includes('5e')) return right;
  const [known = ''] = value.toExponential(knownDigits).split('e');
  const kept = known.slice(0, 2 + digits).replace(/\.$/, '');
  const roundsDown = /^50*$/.test(known.slice(2 + digits)) && /[02468]$/.test(kept);
  return roundsDown ? kept + right.slice(right.indexOf('e')) : right;
}

/** `%g`, which strips the zeros of the exponent if the digits before it end in none. */
export function formerGeneral(value: number, digits: number, keepsZeros: boolean): string {
  const right = formatGeneral(value, digits, keepsZeros);
  if (!right.includes('e')) return right;
  const text = formerExponential(value, digits - 1);
  return keepsZeros || !text.includes('.') ? text : text.replace(/\.?0+(?=e|$)/, '');
}
