const { floor, imul, log } = Math;
const twoTo32 = 4294967296;

/**
 * Deterministic pseudo-random numbers: xoshiro128** (Blackman and Vigna, 2018), with its state
 * filled from the seed by splitmix32. Equal seeds give equal sequences on every machine. Not for
 * secrets.
 */
export class SeededRandom {
  // Plain fields instead of `#` fields, because each simulated event draws several numbers.
  private a: number;
  private b: number;
  private c: number;
  private d: number;

  /** @param seed any safe integer; all of its bits count */
  constructor(seed: number) {
    const high = floor(seed / twoTo32) | 0;
    let state = (seed | 0) ^ imul(high, 0x9e3779b1);
    const splitmix = (): number => {
      state = (state + 0x9e3779b9) | 0;
      let mixed = state ^ (state >>> 16);
      mixed = imul(mixed, 0x21f0aaad);
      mixed ^= mixed >>> 15;
      mixed = imul(mixed, 0x735a2d97);
      return (mixed ^ (mixed >>> 15)) | 0;
    };
    this.a = splitmix();
    this.b = splitmix();
    this.c = splitmix();
    this.d = splitmix();
  }

  /** A uniform integer in [0, 2^32). */
  uint32(): number {
    const product = imul(this.b, 5);
    const result = imul((product << 7) | (product >>> 25), 9);
    const shifted = this.b << 9;
    this.c ^= this.a;
    this.d ^= this.b;
    this.b ^= this.c;
    this.a ^= this.d;
    this.c ^= shifted;
    this.d = (this.d << 11) | (this.d >>> 21);
    return result >>> 0;
  }

  /** Uniform in [0, 1). */
  next(): number {
    return this.uint32() / twoTo32;
  }

  /** A uniform integer from 0 to `end - 1`. */
  below(end: number): number {
    return floor(this.next() * end);
  }

  /** A uniform integer from `low` to `high`, both included. */
  integer(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  /** Uniform in [low, high). */
  between(low: number, high: number): number {
    return low + this.next() * (high - low);
  }

  /**
   * True with this probability. Draws no number if the probability is 0, so disabled faults cost
   * nothing.
   */
  chance(probability: number): boolean {
    return probability > 0 && this.next() < probability;
  }

  /** Exponentially distributed with this mean, like the gaps between independent rare events. */
  exponential(mean: number): number {
    return -log(1 - this.next()) * mean;
  }

  /** One element; throws on an empty list. */
  pick<T>(from: readonly T[]): T {
    const picked = from[this.below(from.length)];
    if (picked === undefined) throw new RangeError('nothing to pick from');
    return picked;
  }

  /** One of the choices, by weight; throws on an empty list. */
  weighted<T extends { readonly weight: number }>(from: readonly T[]): T {
    let rest = this.next() * from.reduce((sum, { weight }) => sum + weight, 0);
    const picked = from.find(({ weight }) => (rest -= weight) < 0) ?? from.at(-1);
    if (picked === undefined) throw new RangeError('nothing to pick from');
    return picked;
  }

  /** A new list with the same elements in random order (Fisher-Yates). */
  shuffled<T>(items: readonly T[]): T[] {
    const result = items.slice();
    for (let last = result.length - 1; last > 0; last -= 1) {
      const other = this.integer(0, last);
      const drawn = result[other] as T;
      result[other] = result[last] as T;
      result[last] = drawn;
    }
    return result;
  }

  /** Creates an independent generator. Later draws from one do not change the other. */
  fork(): SeededRandom {
    return new SeededRandom(this.uint32() * 0x100000 + (this.uint32() >>> 12));
  }
}
