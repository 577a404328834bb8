import { SeededRandom } from '@kiwi/kernel/testing';

const bits = new DataView(new ArrayBuffer(8));

/** The biased exponent of the infinities. All lower ones belong to finite doubles. */
const exponentEnd = 2047;

/** Numbers and their texts, of all exponents and mostly with digits that are not round. */
export class RandomNumbers {
  readonly random = new SeededRandom(Number(process.env['TEST_SEED'] ?? 1));

  /** A double of each binary exponent, and as many of the kinds that programs compute. */
  doubles(): number[] {
    return Array.from({ length: exponentEnd }, (_, exponent) => [
      this.#withExponent(exponent),
      this.#sign() * this.#usual(),
    ]).flat();
  }

  /** A decimal for each power of ten from `-powerMax` to `powerMax`, with up to 40 digits. */
  decimals(powerMax: number): string[] {
    const { random } = this;
    return Array.from({ length: 2 * powerMax + 1 }, (_, i) => {
      const whole = this.#digits(random.integer(1, 20));
      const fraction = random.chance(0.8) ? `.${this.#digits(random.integer(1, 20))}` : '';
      const power = i - powerMax - whole.length + 1;
      return `${random.pick(['', '-'])}${whole}${fraction}${random.pick(['e', 'E'])}${power}`;
    });
  }

  /** A hexadecimal float for each power of two from `-powerMax` to `powerMax`. */
  hexadecimals(powerMax: number): string[] {
    const { random } = this;
    return Array.from({ length: 2 * powerMax + 1 }, (_, i) => {
      const fraction = this.#digits(random.integer(1, 20), 16);
      return `${random.pick(['', '-'])}0x${this.#digits(1, 16)}.${fraction}p${i - powerMax}`;
    });
  }

  /** Integers of each length up to 66 bits, and those around each power of two. */
  integers(): bigint[] {
    return Array.from({ length: 67 }, (_, length) => {
      const power = 1n << BigInt(length);
      const any = BigInt(`0b${this.#digits(length + 1, 2)}`);
      return [power - 1n, power, power + 1n, any].flatMap((one) => [one, -one]);
    }).flat();
  }

  #withExponent(exponent: number): number {
    bits.setUint32(0, (exponent << 20) | this.random.below(2 ** 20));
    bits.setUint32(4, this.random.uint32());
    return this.#sign() * bits.getFloat64(0);
  }

  /** Among these are the ties of rounding, and the carries into another digit. */
  #usual(): number {
    const { random } = this;
    const digits = this.#digits(random.integer(1, 17));
    const power = random.integer(-25, 25);
    return random.pick([
      random.below(2 ** 20) / 2 ** random.below(40),
      Number(`${digits}e${power}`),
      Number(`${digits}5e${random.below(6)}`),
      Number(`${'9'.repeat(digits.length)}${random.below(10)}e${power}`),
      2 ** random.integer(-70, 70) + random.integer(-1, 1),
      random.next() * 10 ** power,
    ]);
  }

  #sign(): number {
    return this.random.pick([1, -1]);
  }

  /** The first digit is not 0. */
  #digits(count: number, base = 10): string {
    return Array.from({ length: count }, (_, i) =>
      this.random.integer(i === 0 ? 1 : 0, base - 1).toString(base),
    ).join('');
  }
}
