import type { ElementType, VectorFieldDefinition } from '../definition/index-definition.ts';
import { elementBytes, vectorBytesOf } from '../definition/vector-definition.ts';
import type { Vector } from './document.ts';

/** The bits in the last two bytes of a float that are all set for NaN and the infinities. */
const exponentBits: Readonly<Record<ElementType, number | null>> = {
  FLOAT32: 0x7f80,
  FLOAT64: 0x7ff0,
  FLOAT16: 0x7c00,
  BFLOAT16: 0x7f80,
  INT8: null,
  UINT8: null,
};

/** The numbers between these two round to a finite number of the type. */
const ranges: Readonly<Record<ElementType, readonly [below: number, above: number]>> = {
  FLOAT32: [-3.4028235677973366e38, 3.4028235677973366e38],
  FLOAT64: [-Infinity, Infinity],
  FLOAT16: [-65_520, 65_520],
  BFLOAT16: [-3.39617752923046e38, 3.39617752923046e38],
  INT8: [-129, 128],
  UINT8: [-1, 256],
};

/** Why a vector does not fit its field, or null if it does. */
export function faultOfVector(field: VectorFieldDefinition, vector: Vector): string | null {
  return typeof vector === 'string' ? faultOfBytes(field, vector) : faultOfNumbers(field, vector);
}

function faultOfBytes(field: VectorFieldDefinition, bytes: string): string | null {
  const { elementType, dimensions } = field;
  const expected = vectorBytesOf(field);
  if (bytes.length !== expected) {
    return `the vector has ${bytes.length} bytes, but ${dimensions} numbers of ${elementType} have ${expected}`;
  }
  return null;
}

/** Unlike the vector of a document, that of a query must be finite, or no neighbour is nearest. */
export function faultOfQueryVector(field: VectorFieldDefinition, bytes: string): string | null {
  const { elementType } = field;
  const fault = faultOfBytes(field, bytes);
  const bits = exponentBits[elementType];
  if (fault !== null || bits === null) return fault;
  const high = bits >>> 8;
  const low = bits & 0xff;
  const size = elementBytes[elementType];
  for (let at = size - 1; at < bytes.length; at += size) {
    if ((bytes.charCodeAt(at) & high) === high && (bytes.charCodeAt(at - 1) & low) === low) {
      return 'the vector has a number that is infinite or NaN';
    }
  }
  return null;
}

function faultOfNumbers(field: VectorFieldDefinition, numbers: ArrayLike<number>): string | null {
  const { elementType, dimensions } = field;
  if (numbers.length !== dimensions) {
    return `the vector has ${numbers.length} numbers, and not ${dimensions}`;
  }
  const [below, above] = ranges[elementType];
  const isWhole = exponentBits[elementType] === null;
  for (let at = 0; at < dimensions; at++) {
    const number = numbers[at] as number;
    if (!(number > below && number < above) || (isWhole && !Number.isInteger(number))) {
      return `the vector has the number ${number}, which does not fit ${elementType}`;
    }
  }
  return null;
}
