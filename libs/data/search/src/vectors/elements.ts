import type { ElementType } from '../definition/index-definition.ts';
import type { Vector } from '../documents/document.ts';

/** In a sum of this size, the last bit of a double is worth 1, so adding it rounds a number. */
export const wholeShift = 0x18_0000_0000_0000;

/** BFLOAT16 is the upper half of a float of 32 bits, so its fraction has seven bits. */
const brainOne = 1 << 7;
/** By exponent: what the last bit of that fraction is worth. */
const brainUnits = Float64Array.from(
  { length: 256 },
  (_, exponent) => Number(1n << BigInt(Math.max(1, exponent))) / Number(1n << 134n),
);

interface Elements {
  readonly bytes: number;
  /** Returns a function that converts the elements in a buffer. */
  reader(buffer: ArrayBuffer): (into: Float64Array) => void;
  /** What becomes of a number of JSON. */
  round(value: number): number;
}

const brainFloats: Elements = {
  bytes: 2,
  reader(buffer) {
    const halves = new Uint16Array(buffer);
    const bits = new Uint32Array(halves.length);
    const floats = new Float32Array(bits.buffer);
    return (into) => {
      for (let at = 0; at < bits.length; at++) bits[at] = (halves[at] as number) << 16;
      into.set(floats);
    };
  },
  /** The nearest such float, and the even one of two. */
  round(value) {
    const magnitude = Math.abs(value) / brainOne;
    let exponent = 0;
    for (let stride = brainUnits.length / 2; stride >= 1; stride /= 2) {
      if ((brainUnits[exponent + stride] as number) <= magnitude) exponent += stride;
    }
    const shift = wholeShift * (brainUnits[exponent] as number);
    return value + shift - shift;
  },
};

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
  FLOAT16: native(Float16Array, Math.f16round),
  BFLOAT16: brainFloats,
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
