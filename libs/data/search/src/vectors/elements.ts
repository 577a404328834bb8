import type { ElementType } from '../definition/index-definition.ts';
import type { Vector } from '../documents/document.ts';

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
    return (bits & 0x8000 ? -digits : digits) * (this.#units[exponent] as number);
  }

  /** The nearest such float, and the even one of two. */
  round(value: number): number {
    const units = this.#units;
    const magnitude = Math.abs(value) / (1 << this.#fractionBits);
    let exponent = 0;
    for (let stride = units.length / 2; stride >= 1; stride /= 2) {
      if ((units[exponent + stride] as number) <= magnitude) exponent += stride;
    }
    // In a sum of this size, the last bit of a double is worth one unit.
    const shift = 0x18_0000_0000_0000 * (units[exponent] as number);
    return value + shift - shift;
  }
}

const [float16, bfloat16] = [new ShortFloat(10), new ShortFloat(7)];

interface Elements {
  readonly bytes: number;
  read(view: DataView, into: Float64Array): void;
  /** What becomes of a number of JSON. */
  round(value: number): number;
}

const shortFloats = (format: ShortFloat): Elements => ({
  bytes: 2,
  read(view, into) {
    for (let at = 0; at < into.length; at++) into[at] = format.decode(view.getUint16(2 * at, true));
  },
  round: (value) => format.round(value),
});

const elements: Record<ElementType, Elements> = {
  FLOAT32: {
    bytes: 4,
    read(view, into) {
      for (let at = 0; at < into.length; at++) into[at] = view.getFloat32(4 * at, true);
    },
    round: Math.fround,
  },
  FLOAT64: {
    bytes: 8,
    read(view, into) {
      for (let at = 0; at < into.length; at++) into[at] = view.getFloat64(8 * at, true);
    },
    round: (value) => value,
  },
  FLOAT16: shortFloats(float16),
  BFLOAT16: shortFloats(bfloat16),
  INT8: {
    bytes: 1,
    read: (view, into) => into.set(new Int8Array(view.buffer)),
    round: Math.trunc,
  },
  UINT8: {
    bytes: 1,
    read: (view, into) => into.set(new Uint8Array(view.buffer)),
    round: Math.trunc,
  },
};

/** Turns the vectors of one field into doubles, which hold every type exactly. */
export class VectorDecoder {
  readonly #elements: Elements;
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #numbers: Float64Array;

  constructor(type: ElementType, dimensions: number) {
    this.#elements = elements[type];
    const buffer = new ArrayBuffer(dimensions * this.#elements.bytes);
    this.#bytes = Buffer.from(buffer);
    this.#view = new DataView(buffer);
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
      this.#elements.read(this.#view, numbers);
    } else {
      const { round } = this.#elements;
      for (let at = 0; at < length; at++) numbers[at] = round(vector[at] as number);
    }
    return numbers;
  }
}
