/** Doubles as C's `printf` writes them: rounded half to even by their exact value. */

/** Doubles from here on have no digits after the point, and `toFixed` writes an exponent. */
const plainMax = 1e21;

/** `%.<digits>f`, with at most 99 decimals. */
export function formatFixed(value: number, digits: number): string {
  if (!Number.isFinite(value)) return nameOf(value);
  if (Math.abs(value) >= plainMax)
    return BigInt(value) + (digits === 0 ? '' : `.${'0'.repeat(digits)}`);
  if (Object.is(value, -0)) return `-${(0).toFixed(digits)}`;
  const rounded = value.toFixed(digits);
  return isTie(value, digits) ? evenOf(value.toFixed(digits + 1), rounded) : rounded;
}

/** `%.<digits>e`, with at most 99 decimals. */
export function formatExponential(value: number, digits: number): string {
  if (!Number.isFinite(value)) return nameOf(value);
  const [mantissa, exponent] = scientific(value, digits);
  return mantissa + exponentText(exponent);
}

/**
 * `%.<digits>g`, with 1 to 99 significant digits.
 * @param keepsZeros as with the flag `#`
 */
export function formatGeneral(value: number, digits: number, keepsZeros = false): string {
  if (!Number.isFinite(value)) return nameOf(value);
  if (!keepsZeros && isShort(value, digits)) return String(value);
  const [mantissa, exponent] = scientific(value, digits - 1);
  const isPlain = exponent >= -4 && exponent < digits;
  const text = isPlain ? plainDecimal(mantissa, exponent) : mantissa;
  const kept = keepsZeros || !text.includes('.') ? text : text.replace(/\.?0+$/, '');
  return isPlain ? kept : kept + exponentText(exponent);
}

/** `1.25`, 3 becomes `1250`; `1.25`, -2 becomes `0.0125`. */
export function plainDecimal(mantissa: string, exponent: number): string {
  const sign = mantissa.startsWith('-') ? '-' : '';
  const digits = mantissa.replace(/[-.]/g, '');
  if (exponent < 0) return `${sign}0.${'0'.repeat(-exponent - 1)}${digits}`;
  const whole = digits.slice(0, exponent + 1).padEnd(exponent + 1, '0');
  const fraction = digits.slice(exponent + 1);
  return fraction === '' ? sign + whole : `${sign}${whole}.${fraction}`;
}

/** Any decimal with this many digits survives the way to a double and back. */
const safeDigits = 15;

/** Whether the shortest decimal of a number has no exponent, and needs no rounding. */
function isShort(value: number, digits: number): boolean {
  return digits <= safeDigits && value >= 1e-4 && value < 1e15 && String(value).length <= digits;
}

/** The mantissa with `digits` decimals, and the power of ten. */
function scientific(value: number, digits: number): [string, number] {
  if (Object.is(value, -0)) return [`-${(0).toFixed(digits)}`, 0];
  const [rounded = '', power = ''] = value.toExponential(digits).split('e');
  const exponent = Number(power);
  if (!isTie(value, digits - exponent)) return [rounded, exponent];
  const [exact = ''] = value.toExponential(digits + 1).split('e');
  return [evenOf(exact, rounded), exponent];
}

/** Whether a number lies halfway between two multiples of `10 ** -decimals`. */
function isTie(value: number, decimals: number): boolean {
  // Doubling is exact, and leaves an odd multiple of a power of five.
  const halves = Math.abs(value) * 2 ** (decimals + 1);
  if (halves % 2 !== 1) return false;
  return decimals >= 0 || BigInt(halves) % 5n ** BigInt(-decimals) === 0n;
}

/** JavaScript rounds a tie away from zero. `exact` has its last digit, a 5. */
function evenOf(exact: string, rounded: string): string {
  const cut = exact.slice(0, -1).replace(/\.$/, '');
  return Number(cut.at(-1)) % 2 === 0 ? cut : rounded;
}

/** C writes at least two digits of the exponent. */
function exponentText(exponent: number): string {
  return `e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

function nameOf(value: number): string {
  if (Number.isNaN(value)) return 'nan';
  return value < 0 ? '-inf' : 'inf';
}
