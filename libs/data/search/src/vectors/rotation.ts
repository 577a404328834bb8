/** One pass of the Walsh-Hadamard transform for each two doublings of the stride. */
function transform(vector: Float64Array, start: number, length: number): void {
  const end = start + length;
  let stride = 1;
  for (; 4 * stride <= length; stride *= 4) {
    for (let group = start; group < end; group += 4 * stride) {
      for (let at = group; at < group + stride; at++) {
        const a = vector[at] as number;
        const b = vector[at + stride] as number;
        const c = vector[at + 2 * stride] as number;
        const d = vector[at + 3 * stride] as number;
        vector[at] = a + b + (c + d);
        vector[at + stride] = a - b + (c - d);
        vector[at + 2 * stride] = a + b - (c + d);
        vector[at + 3 * stride] = a - b - (c - d);
      }
    }
  }
  if (stride === length) return;
  for (let at = start; at < start + stride; at++) {
    const a = vector[at] as number;
    const b = vector[at + stride] as number;
    vector[at] = a + b;
    vector[at + stride] = a - b;
  }
}

/**
 * A fixed rotation that looks random, and so spreads a vector evenly over its dimensions. Each
 * round flips signs and transforms as many dimensions as a power of two allows, from either end in
 * turn. Replies depend on it, so members agree only while it stays as it is.
 */
export class Rotation {
  readonly #rounds: readonly { readonly start: number; readonly factors: Float64Array }[];

  constructor(width: number) {
    const length = 1 << (31 - Math.clz32(width));
    let state = 0x9e37_79b9 | 0;
    const nextFactor = (): number => {
      state ^= state << 13;
      state ^= state >>> 17;
      state ^= state << 5;
      return (state < 0 ? -1 : 1) / Math.sqrt(length);
    };
    this.#rounds = [0, width - length, 0].map((start) => ({
      start,
      factors: Float64Array.from({ length }, nextFactor),
    }));
  }

  apply(vector: Float64Array): void {
    for (const { start, factors } of this.#rounds) {
      for (let at = 0; at < factors.length; at++) {
        vector[start + at] = (vector[start + at] as number) * (factors[at] as number);
      }
      transform(vector, start, factors.length);
    }
  }
}
