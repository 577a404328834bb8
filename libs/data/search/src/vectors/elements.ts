import type { ElementType } from '../definition/index-definition.ts';
import type { Vector } from '../documents/document.ts';

/** In a sum of this size, the last bit of a double is worth 1, so adding it rounds a number. */
export const wholeShift = 0x18_0000_0000_0000;

/** A float with 16 bits: its sign, and the rest shared between exponent and fraction. */
class ShortFloat {
  /** By exponent: what the last bit of the fraction is worth. */
  readonly #units: Float64Array;
  readonly #fractionBits: number;

  constructor(fractionBits: number) {
    const exponents = 1 << (15 - fractionBits);
    let unit = 1;
    for (let halvings = exponents / 2 - 2 + fractionBits; halvings > 0; halvings--) unit /= 2;
    this.#units = Float64Array.from({ length: exponents }, (_, at) =>
      at < 2 ? unit : (unit *= 2),
    );
    this.#fractionBits = fractionBits;
  }

  decode(bits: number): number {
    const exponent = (bits & 0x7fff) >> this.#fractionBits;
    const one = 1 << this.#fractionBits;
    const digits = (bits & (one - 1)) + (exponent === 0 ? 0 : one);
    const signed = bits & 0x8000 ? -digits : digits;
    if (exponent === this.#units.length - 1) return digits === one ? signed * Infinity : NaN;
    return signed * (this.#units[exponent] as number);
  }

  /** The nearest such float, and the even one of two. */
  round(value: number): number {
    const units = this.#units;
    const magnitude = Math.abs(value) / (1 << this.#fractionBits);
    let exponent = 0;
    for (let stride = units.length / 2; stride >= 1; stride /= 2) {
      if ((units[exponent + stride] as number) <= magnitude) exponent += stride;
    }
    const shift = wholeShift * (units[exponent] as number);
    return value + shift - shift;
  }
}

const float16 = new ShortFloat(10);
const bfloat16 = new ShortFloat(7);

interface Elements {
  readonly bytes: number;
  /** Returns a function that converts the elements in a buffer. */
  reader(buffer: ArrayBuffer): (into: Float64Array) => void;
  /** What becomes of a number of JSON. */
  round(value: number): number;
}

const shortFloats = (format: ShortFloat): Elements => ({
  bytes: 2,
  reader(buffer) {
    const bits = new Uint16Array(buffer);
    return (into) => {
      for (let at = 0; at < into.length; at++) into[at] = format.decode(bits[at] as number);
    };
  },
  round: (value) => format.round(value),
});

/** The types for which JavaScript has an array. */
const native = (
  type: { readonly BYTES_PER_ELEMENT: number; new (buffer: ArrayBuffer): ArrayLike<number> },
  round: Elements['round'],
): Elements => ({
  bytes: type.BYTES_PER_ELEMENT,
  reader(buffer) {
    const numbers = new type(buffer);
    return (into) => into.set(numbers);
  },
  round,
});

const elements: Record<ElementType, Elements> = {
  FLOAT32: native(Float32Array, Math.fround),
  FLOAT64: native(Float64Array, (value) => value),
  FLOAT16: shortFloats(float16),
  BFLOAT16: shortFloats(bfloat16),
  INT8: native(Int8Array, Math.trunc),
  UINT8: native(Uint8Array, Math.trunc),
};

/** Turns the vectors of one field into doubles, which hold every type exactly. */
export class VectorDecoder {
  readonly #elements: Elements;
  readonly #bytes: Buffer;
  readonly #read: (into: Float64Array) => void;
  readonly #numbers: Float64Array;

  constructor(type: ElementType, dimensions: number) {
    this.#elements = elements[type];
    const buffer = new ArrayBuffer(dimensions * this.#elements.bytes);
    this.#bytes = Buffer.from(buffer);
    this.#read = this.#elements.reader(buffer);
    this.#numbers = new Float64Array(dimensions);
  }

  /** The next call overwrites the result. */
  decode(vector: Vector): Float64Array {
    const numbers = this.#numbers;
    const length = typeof vector === 'string' ? this.#bytes.length : numbers.length;
    if (vector.length !== length) {
      throw new RangeError(
        `a vector has the length ${vector.length}, but its field needs ${length}`,
      );
    }
    if (typeof vector === 'string') {
      this.#bytes.write(vector, 'latin1');
      this.#read(numbers);
    } else {
      const { round } = this.#elements;
      for (let at = 0; at < length; at++) numbers[at] = round(vector[at] as number);
    }
    return numbers;
  }
}
