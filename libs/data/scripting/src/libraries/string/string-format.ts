import { formatFixed } from '@kiwi/datatypes';
import { toInt64 } from '../c-integers.ts';
import { cString } from '../library-arguments.ts';

const copiedLengthMin = 100;
/** The most that `toExponential` gives. A directive asks for up to 99. */
const exactDigits = 100;
/** The precision of Lua and of `cjson`. */
const shortDigits = 14;

/** One directive such as `%-5.2f`. */
export interface Directive {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | null;
  readonly conversion: string;
}

/** A signed integer (`%d`). */
export function formatInteger(value: number, directive: Directive): string {
  const integer = BigInt(toInt64(value));
  const { flags } = directive;
  const sign = integer < 0n ? '-' : flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
  const digits = (integer < 0n ? -integer : integer).toString();
  return padded(sign, withPrecision(digits, directive), directive, directive.precision === null);
}

/** An unsigned integer (`%u`, `%o`, `%x`, `%X`). */
export function formatUnsigned(value: number, directive: Directive): string {
  const integer = BigInt.asUintN(64, BigInt(toInt64(value)));
  const { conversion, flags } = directive;
  const base = conversion === 'o' ? 8 : conversion === 'u' ? 10 : 16;
  let digits = withPrecision(integer.toString(base), directive);
  const isAlternative = flags.includes('#');
  if (isAlternative && base === 8 && !digits.startsWith('0')) digits = `0${digits}`;
  const prefix = isAlternative && base === 16 && integer !== 0n ? '0x' : '';
  const text = padded(prefix, digits, directive, directive.precision === null);
  return conversion === 'X' ? text.toUpperCase() : text;
}

/** Work for {@link formatFloat}. It computes with all digits of a very large or small number. */
export function unitsOfFloat(value: number, precision: number): number {
  const magnitude = Math.abs(value);
  const isOrdinary = magnitude === 0 || (magnitude > 1e-15 && magnitude < 1e15);
  return (isOrdinary ? 40 : 500) + (precision > 20 ? 5 * precision : 0);
}

/** A floating-point number (`%e`, `%f`, `%g` and their upper-case forms). */
export function formatFloat(value: number, directive: Directive): string {
  const { flags, conversion } = directive;
  const isNegative = value < 0 || Object.is(value, -0);
  const sign = isNegative ? '-' : flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
  const magnitude = Math.abs(value);
  const precision = directive.precision ?? 6;
  let digits: string;
  if (!Number.isFinite(magnitude)) digits = Number.isNaN(magnitude) ? 'nan' : 'inf';
  else if (conversion.toLowerCase() === 'f') digits = fixed(magnitude, precision);
  else if (conversion.toLowerCase() === 'e') digits = exponential(magnitude, precision);
  else digits = general(magnitude, Math.max(1, precision), flags.includes('#'));
  if (flags.includes('#')) digits = digits.replace(/^\d+(?=e|$)/, '$&.');
  const text = padded(sign, digits, directive, Number.isFinite(magnitude));
  return conversion === conversion.toUpperCase() ? text.toUpperCase() : text;
}

/** Text with width and precision (`%s`, `%c`). */
function formatText(text: string, { flags, width, precision }: Directive): string {
  const cut = precision === null ? text : text.slice(0, precision);
  return flags.includes('-') ? cut.padEnd(width) : cut.padStart(width);
}

/** Formats `%s`. Lua passes short texts through `sprintf`, which stops at a zero byte. */
export function formatString(text: string, directive: Directive): string {
  const isCopied = directive.precision === null && text.length >= copiedLengthMin;
  return isCopied ? text : formatText(cString(text), directive);
}

/** Formats `%c`. A zero byte ends the output of `sprintf`. */
export function formatCharacter(code: number, directive: Directive): string {
  return cString(formatText(String.fromCharCode(code & 0xff), { ...directive, precision: null }));
}

function withPrecision(digits: string, { precision }: Directive): string {
  if (precision === 0 && digits === '0') return '';
  return digits.padStart(precision ?? 0, '0');
}

function padded(sign: string, digits: string, directive: Directive, allowsZeros: boolean): string {
  const { flags, width } = directive;
  if (flags.includes('-')) return (sign + digits).padEnd(width);
  if (flags.includes('0') && allowsZeros) {
    return sign + digits.padStart(width - sign.length, '0');
  }
  return (sign + digits).padStart(width);
}

/** JavaScript writes at most 100 decimals. `%g` asks for up to 102, which end in zeros. */
function fixed(value: number, decimals: number): string {
  const most = exactDigits - 1;
  return formatFixed(value, Math.min(decimals, most)) + '0'.repeat(Math.max(0, decimals - most));
}

/** C writes at least two digits of the exponent. */
function exponential(value: number, digits: number): string {
  const twoDigits = (text: string): string => text.replace(/([+-])(\d)$/, '$10$2');
  // Only a number whose next digit is a 5 can be a tie. Finding all digits takes much longer.
  if (!value.toExponential(digits + 1).includes('5e'))
    return twoDigits(value.toExponential(digits));
  const [exact = '', exponent = ''] = value.toExponential(exactDigits).split('e');
  const kept = exact.slice(0, 2 + digits).replace(/\.$/, '');
  // JavaScript rounds a tie up, and C to the even digit.
  const roundsDown = /^50*$/.test(exact.slice(2 + digits)) && /[02468]$/.test(kept);
  const text = roundsDown ? `${kept}e${exponent}` : value.toExponential(digits);
  return twoDigits(text);
}

/** Whether the shortest decimal of a number has no exponent, and needs no rounding. */
function isShort(value: number): boolean {
  return value >= 1e-4 && value < 1e14 && String(value).length <= shortDigits;
}

function general(value: number, precision: number, keepsZeros: boolean): string {
  if (!keepsZeros && precision === shortDigits && isShort(value)) return String(value);
  const exponent = value === 0 ? 0 : Number(value.toExponential(precision - 1).split('e')[1]);
  const isExponential = exponent < -4 || exponent >= precision;
  const text = isExponential
    ? exponential(value, precision - 1)
    : fixed(value, precision - 1 - exponent);
  if (keepsZeros || !text.includes('.')) return text;
  return text.replace(/\.?0+(?=e|$)/, '');
}
