import type { VectorFieldDefinition } from '../definition/index-definition.ts';

export type VectorShape = Pick<
  VectorFieldDefinition,
  'algorithm' | 'elementType' | 'dimensions' | 'metric'
>;

export function dot(a: Float64Array, b: Float64Array): number {
  let sum = 0;
  for (let at = 0; at < a.length; at++) sum += (a[at] as number) * (b[at] as number);
  return sum;
}

export function largestMagnitude(vector: Float64Array): number {
  let largest = 0;
  for (let at = 0; at < vector.length; at++) {
    const magnitude = Math.abs(vector[at] as number);
    if (magnitude > largest) largest = magnitude;
  }
  return largest;
}

/** Whether a sum of squares has lost nothing to the range of a double, nor will in a product. */
export const isModerate = (squares: number): boolean => squares > 1e-150 && squares < 1e150;

/** Scales a vector to the length 1. It returns false for a zero vector, which stays as it is. */
export function normalize(vector: Float64Array): boolean {
  const squares = dot(vector, vector);
  if (isModerate(squares)) {
    const factor = 1 / Math.sqrt(squares);
    for (let at = 0; at < vector.length; at++) vector[at] = (vector[at] as number) * factor;
    return true;
  }
  const largest = largestMagnitude(vector);
  if (!(largest > 0 && largest < Infinity) || Number.isNaN(squares)) return false;
  for (let at = 0; at < vector.length; at++) vector[at] = (vector[at] as number) / largest;
  return normalize(vector);
}

const areFinite = (a: Float64Array, b: Float64Array): boolean =>
  a.every(Number.isFinite) && b.every(Number.isFinite);

function cosine(a: Float64Array, b: Float64Array): number {
  let product = 0;
  let squaresOfA = 0;
  let squaresOfB = 0;
  for (let at = 0; at < a.length; at++) {
    const x = a[at] as number;
    const y = b[at] as number;
    product += x * y;
    squaresOfA += x * x;
    squaresOfB += y * y;
  }
  if (isModerate(squaresOfA) && isModerate(squaresOfB)) {
    return product / Math.sqrt(squaresOfA * squaresOfB);
  }
  if (!areFinite(a, b)) return NaN;
  const unitA = Float64Array.from(a);
  const unitB = Float64Array.from(b);
  return normalize(unitA) && normalize(unitB) ? cosine(unitA, unitB) : 0;
}

function squaredDifference(a: Float64Array, b: Float64Array): number {
  let sum = 0;
  for (let at = 0; at < a.length; at++) {
    const difference = (a[at] as number) - (b[at] as number);
    sum += difference * difference;
  }
  return sum;
}

const formulas = {
  COSINE: (a: Float64Array, b: Float64Array) => Math.min(Math.max(1 - cosine(a, b), 0), 2),
  IP: (a: Float64Array, b: Float64Array) => 1 - dot(a, b),
  L2: squaredDifference,
};

/** Distances and radii have single precision, as in Redis, unless the vectors have more. */
export function inPrecisionOf(shape: VectorShape, distance: number): number {
  return shape.elementType === 'FLOAT64' ? distance : Math.fround(distance);
}

/**
 * The distance that clients see. A zero vector has the cosine distance 1 from every vector. A sum
 * that overflows in both directions counts as infinitely far, so finite vectors never give NaN.
 */
export function distanceBetween(shape: VectorShape, a: Float64Array, b: Float64Array): number {
  const distance = inPrecisionOf(shape, formulas[shape.metric](a, b));
  return Number.isNaN(distance) && areFinite(a, b) ? Infinity : distance;
}
