// The last digits of Math.log, Math.exp and Math.pow differ among releases of Node.js. These
// functions use only + - * / and the square root, whose results are defined exactly.

const bits = new DataView(new ArrayBuffer(8));
/** The first part of ln 2 has few digits, so that its multiples are exact. */
const ln2High = 0.6931471803691238;
const ln2Low = 1.9082149292705877e-10;
/** Beyond this power of two, a double is zero or infinite. */
const twosMax = 1100;
const multipliedExponentMax = 64;

/** Multiplies by a power of two, which may be out of range itself. */
export function scaled(value: number, twos: number): number {
  const half = twos >> 1;
  return value * powerOfTwo(half) * powerOfTwo(twos - half);
}

function powerOfTwo(twos: number): number {
  bits.setUint32(0, (1023 + twos) << 20);
  bits.setUint32(4, 0);
  return bits.getFloat64(0);
}

/** A positive finite number as a power of two and the logarithm of the rest, which is near 1. */
function logarithmParts(value: number): [twos: number, rest: number] {
  // The product makes a subnormal number normal.
  const shift = value < 1 ? 64 : 0;
  bits.setFloat64(0, scaled(value, shift));
  let twos = (bits.getUint32(0) >>> 20) - 1023 - shift;
  if (scaled(value, -twos) > Math.SQRT2) twos++;
  const near = scaled(value, -twos);
  const ratio = (near - 1) / (near + 1);
  let series = 0;
  for (let odd = 23; odd > 0; odd -= 2) series = series * ratio * ratio + 1 / odd;
  return [twos, 2 * ratio * series];
}

function logarithmAtEdge(value: number): number {
  return value === 0 ? -Infinity : value > 0 ? Infinity : NaN;
}

export function naturalLogarithm(value: number): number {
  if (!(value > 0 && value < Infinity)) return logarithmAtEdge(value);
  const [twos, rest] = logarithmParts(value);
  return twos * ln2High + (rest + twos * ln2Low);
}

export function binaryLogarithm(value: number): number {
  if (!(value > 0 && value < Infinity)) return logarithmAtEdge(value);
  const [twos, rest] = logarithmParts(value);
  return twos + rest / Math.LN2;
}

export function exponential(value: number): number {
  const twos = Math.round(value / Math.LN2);
  return exponentialNear(twos, value - twos * ln2High - twos * ln2Low);
}

/** Two to the power of `twos`, times e to the power of a small `rest`. */
function exponentialNear(twos: number, rest: number): number {
  if (Number.isNaN(twos)) return NaN;
  if (Math.abs(twos) > twosMax) return twos > 0 ? Infinity : 0;
  let series = 1;
  for (let n = 15; n > 0; n--) series = 1 + (series * rest) / n;
  return scaled(series, twos);
}

/** C's `pow`, with 12 correct digits or more. */
export function power(base: number, exponent: number): number {
  if (exponent === 0 || base === 1) return 1;
  if (base === -1 && Math.abs(exponent) === Infinity) return 1;
  // The language defines these results exactly.
  if (base === 0 || !Number.isFinite(base) || !Number.isFinite(exponent)) return base ** exponent;
  if (exponent === 0.5) return Math.sqrt(base);
  if (!Number.isInteger(exponent)) return base < 0 ? NaN : positivePower(base, exponent);
  if (Math.abs(exponent) <= multipliedExponentMax) {
    const product = multiplied(base, Math.abs(exponent));
    return exponent > 0 ? product : 1 / product;
  }
  return (base < 0 && exponent % 2 !== 0 ? -1 : 1) * positivePower(Math.abs(base), exponent);
}

function multiplied(base: number, times: number): number {
  let product = 1;
  for (let rest = times, square = base; rest > 0; rest >>= 1, square *= square) {
    if (rest % 2 === 1) product *= square;
  }
  return product;
}

function positivePower(base: number, exponent: number): number {
  const [twos, rest] = logarithmParts(base);
  const whole = Math.round(exponent * (twos + rest / Math.LN2));
  return exponentialNear(whole, (exponent * twos - whole) * Math.LN2 + exponent * rest);
}
