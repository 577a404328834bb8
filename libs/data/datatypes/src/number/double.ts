import { parseInt64 } from './int64.ts';
import { plainDecimal } from './printf.ts';

// No digit may fit two parts of a pattern, or a long argument would take quadratic time.

/** What `strtod` accepts, except hexadecimal numbers and names. No surrounding spaces. */
const decimalPattern = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const hexadecimalPattern =
  /^([+-]?)0x(?:([\da-f]+)(?:\.([\da-f]*))?|\.([\da-f]+))(?:p([+-]?\d+))?$/i;
const infinityPattern = /^[+-]?inf(?:inity)?$/i;
const zeroPattern = /^[+-]?(?:0+(?:\.0*)?|\.0+)(?:e[+-]?\d+)?$/i;

/**
 * Parses a double like Redis's `string2d`: everything that C's `strtod` accepts (`1e3`, `.5`,
 * `0x1p4`, `inf`), with nothing before or after it. Returns null for other text, for NaN, and for
 * values that overflow or underflow to zero.
 */
export function parseDouble(text: string): number | null {
  // Many scores are counts or times, which need no pattern.
  const integer = parseInt64(text);
  if (integer !== null) return Number(integer);
  if (decimalPattern.test(text)) {
    const value = Number(text);
    if (!Number.isFinite(value)) return null;
    return value === 0 && !zeroPattern.test(text) ? null : value;
  }
  if (infinityPattern.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  return parseHexadecimal(text);
}

function parseHexadecimal(text: string): number | null {
  const match = hexadecimalPattern.exec(text);
  if (match === null) return null;
  const [, sign, whole = '', fraction = '', pureFraction = '', exponent = '0'] = match;
  const digits = fraction + pureFraction;
  const mantissa = Number(`0x${whole}${digits}`);
  const value = mantissa * 2 ** (Number(exponent) - 4 * digits.length);
  if (!Number.isFinite(value) || (value === 0 && mantissa !== 0)) return null;
  return sign === '-' ? -value : value;
}

/** Integers up to this limit are written in full. */
const plainIntegerMax = 2 ** 62;

/**
 * The shortest decimal that reads back as the same double, in the format of Redis 7.2: `3.1`,
 * `1e+30`, `1.5e-7`, `inf`, `-inf`, `nan`, `-0`. Integers up to 2^62 are written in full. An
 * exponent is used if eight or more zeros would precede the point, or if there are seven or more
 * decimals, unless the first digit is within four places of the point.
 */
export function formatDouble(value: number): string {
  if (Number.isNaN(value)) return 'nan';
  if (!Number.isFinite(value)) return value < 0 ? '-inf' : 'inf';
  if (Object.is(value, -0)) return '-0';
  if (Number.isSafeInteger(value)) return String(value);
  if (Number.isInteger(value) && Math.abs(value) <= plainIntegerMax) return String(BigInt(value));
  return shortestDecimal(value);
}

/**
 * Works like {@link formatDouble} for finite numbers, but large integers have an exponent too:
 * `1e+10`.
 */
export function shortestDecimal(value: number): string {
  if (value === 0) return Object.is(value, -0) ? '-0' : '0';
  // Most scores need no exponent, and JavaScript then prints the same text much faster.
  const magnitude = Math.abs(value);
  if (magnitude >= 1e-3 && !Number.isInteger(value)) {
    const text = String(value);
    if (magnitude < 1e4 || text.length - 1 - text.indexOf('.') < 7) return text;
  }
  const [mantissa = '', exponentText = '0'] = value.toExponential().split('e');
  const exponent = Number(exponentText);
  const digitCount = mantissa.replace(/[-.]/g, '').length;
  const decimals = digitCount - 1 - exponent;
  const isPlain =
    decimals <= 0 ? exponent < digitCount + 7 : decimals < 7 || Math.abs(exponent) < 4;
  if (isPlain) return plainDecimal(mantissa, exponent);
  return `${mantissa}e${exponent < 0 ? '-' : '+'}${Math.abs(exponent)}`;
}
