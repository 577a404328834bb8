import { formatExponential, formatFixed, formatGeneral } from '@kiwi/datatypes';
import { toInt64 } from '../c-integers.ts';
import { cString } from '../library-arguments.ts';
import { formerExponential, formerGeneral } from './former-floats.ts';

const copiedLengthMin = 100;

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

/**
 * A floating-point number (`%e`, `%f`, `%g` and their upper-case forms).
 * @param isExact false before the sixth revision
 */
export function formatFloat(value: number, directive: Directive, isExact: boolean): string {
  const { flags, conversion } = directive;
  const isNegative = value < 0 || Object.is(value, -0);
  const sign = isNegative ? '-' : flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
  const magnitude = Math.abs(value);
  const precision = directive.precision ?? 6;
  const exponential = isExact ? formatExponential : formerExponential;
  const general = isExact ? formatGeneral : formerGeneral;
  let digits: string;
  if (!Number.isFinite(magnitude)) digits = Number.isNaN(magnitude) ? 'nan' : 'inf';
  else if (conversion.toLowerCase() === 'f') digits = formatFixed(magnitude, precision);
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
