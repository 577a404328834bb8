/**
 * A 64-bit hash as two unsigned 32-bit words. One object is reused, so it is valid until the next
 * call.
 */
export interface Hash64 {
  lower: number;
  upper: number;
}

/** The multiplier of MurmurHash64A, 0xc6a4a7935bd1e995, as two words, the lower one in halves. */
const multiplierUpper = 0xc6a4a793;
const multiplierLower = 0x5bd1e995;
const multiplierHigh = multiplierLower >>> 16;
const multiplierLow = multiplierLower & 0xffff;

const hyperLogLogSeed = 0xadc83b19;
/**
 * The algorithm always shifts by 47 bits. That leaves the upper word without its lowest 15 bits, as
 * the new lower word.
 */
const shift = 15;

const product: Hash64 = { lower: 0, upper: 0 };
const hash: Hash64 = { lower: 0, upper: 0 };

/**
 * MurmurHash64A by Austin Appleby (https://github.com/aappleby/smhasher). The default seed is that
 * of Redis's HyperLogLog. Words are little-endian on every machine.
 */
export function murmurHash64(
  text: string,
  seedLower = hyperLogLogSeed,
  seedUpper = 0,
): Readonly<Hash64> {
  const { length } = text;
  multiply(length >>> 0, 0);
  let lower = (product.lower ^ seedLower) >>> 0;
  let upper = (product.upper ^ seedUpper) >>> 0;
  const whole = length - (length % 8);
  for (let at = 0; at < whole; at += 8) {
    multiply(wordAt(text, at), wordAt(text, at + 4));
    multiply((product.lower ^ (product.upper >>> shift)) >>> 0, product.upper);
    multiply((lower ^ product.lower) >>> 0, (upper ^ product.upper) >>> 0);
    lower = product.lower;
    upper = product.upper;
  }
  if (whole < length) {
    for (let i = whole; i < length; i++) {
      const bits = 8 * (i - whole);
      if (bits < 32) lower = (lower ^ (text.charCodeAt(i) << bits)) >>> 0;
      else upper = (upper ^ (text.charCodeAt(i) << (bits - 32))) >>> 0;
    }
    multiply(lower, upper);
    lower = product.lower;
    upper = product.upper;
  }
  multiply((lower ^ (upper >>> shift)) >>> 0, upper);
  hash.lower = (product.lower ^ (product.upper >>> shift)) >>> 0;
  hash.upper = product.upper;
  return hash;
}

function wordAt(text: string, at: number): number {
  return (
    (text.charCodeAt(at) |
      (text.charCodeAt(at + 1) << 8) |
      (text.charCodeAt(at + 2) << 16) |
      (text.charCodeAt(at + 3) << 24)) >>>
    0
  );
}

/** The lower 64 bits of the product with the multiplier, computed from exact 16-bit products. */
function multiply(lower: number, upper: number): void {
  const low = lower & 0xffff;
  const high = lower >>> 16;
  const lowLow = low * multiplierLow;
  const lowHigh = low * multiplierHigh;
  const highLow = high * multiplierLow;
  const middle = (lowLow >>> 16) + (lowHigh & 0xffff) + (highLow & 0xffff);
  const carry = high * multiplierHigh + (lowHigh >>> 16) + (highLow >>> 16) + (middle >>> 16);
  product.lower = ((middle << 16) | (lowLow & 0xffff)) >>> 0;
  product.upper =
    (carry + Math.imul(lower, multiplierUpper) + Math.imul(upper, multiplierLower)) >>> 0;
}
