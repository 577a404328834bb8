import { murmurHash64 } from '../hyperloglog/murmur-hash.ts';

const seedUpper = 0xc6a4a793;
const seedLower = 0x5bd1e995;

/**
 * The positions of an item's bits, as in Redis: `(a + i * b) mod 2^64 mod bits`. `a` is the item's
 * hash, and `b` is its hash with `a` as the seed. Stored filters depend on this.
 */
export class BloomProbes {
  private readonly firstLower: number;
  private readonly firstUpper: number;
  private readonly stepLower: number;
  private readonly stepUpper: number;

  constructor(item: string) {
    const first = murmurHash64(item, seedLower, seedUpper);
    this.firstLower = first.lower;
    this.firstUpper = first.upper;
    const step = murmurHash64(item, this.firstLower, this.firstUpper);
    this.stepLower = step.lower;
    this.stepUpper = step.upper;
  }

  /** The position of bit number `i` in a layer of up to 2^32 bits. */
  at(i: number, bits: number): number {
    const sum = this.firstLower + i * this.stepLower;
    const lower = sum >>> 0;
    const upper = (this.firstUpper + i * this.stepUpper + (sum - lower) / 2 ** 32) >>> 0;
    // In steps of 16 bits, every number stays exact.
    const middle = remainder(remainder(upper, bits) * 0x10000 + (lower >>> 16), bits);
    return remainder(middle * 0x10000 + (lower & 0xffff), bits);
  }
}

/** The operator % calls a slow library function for numbers beyond 31 bits. */
function remainder(value: number, divisor: number): number {
  return value - Math.floor(value / divisor) * divisor;
}
