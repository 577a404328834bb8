/** A set of numbers below a limit. It takes a bit for each possible one only when it has many. */
export class Marks {
  readonly #limit: number;
  readonly #few = new Set<number>();
  #bits: Uint8Array | null = null;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Adds a number, and returns whether it is new. */
  add(number: number): boolean {
    if (this.#bits === null) {
      const { size } = this.#few;
      if (size <= 32 + (this.#limit >>> 10)) return this.#few.add(number).size > size;
      this.#bits = new Uint8Array((this.#limit >>> 3) + 1);
      for (const one of this.#few) this.add(one);
    }
    const before = this.#bits[number >>> 3] as number;
    const after = before | (1 << (number & 7));
    this.#bits[number >>> 3] = after;
    return before !== after;
  }
}
