import { describe, expect, it } from '@jest/globals';
import { distanceBetween } from './distance.ts';
import { VectorDecoder } from './elements.ts';

describe('a distance', () => {
  it.each([
    ['L2', 'FLOAT32', [1, 2], [4, 6], 25],
    ['IP', 'FLOAT32', [1, 2], [4, 6], -15],
    ['COSINE', 'FLOAT32', [3, 4], [4, 3], Math.fround(0.04)],
    ['COSINE', 'FLOAT32', [0.1, 0.7], [0.1, 0.7], 0],
    ['COSINE', 'FLOAT32', [0, 0], [4, 3], 1],
    ['COSINE', 'FLOAT64', [1e300, 0], [-1e-300, 0], 2],
    ['L2', 'FLOAT32', [1e30, 0], [0, 0], Infinity],
    ['L2', 'FLOAT64', [0.1, 0], [0, 0], 0.1 * 0.1],
    ['IP', 'FLOAT64', [1e300, 1e300], [1e300, -1e300], Infinity],
  ] as const)('by %s in %s from %j to %j is %d', (metric, elementType, a, b, expected) => {
    const shape = { algorithm: 'FLAT', elementType, dimensions: 2, metric } as const;
    expect(distanceBetween(shape, Float64Array.from(a), Float64Array.from(b))).toBe(expected);
  });
});

describe('the elements of a vector', () => {
  it.each([
    ['FLOAT32', '0000c03f000020c1', [1.5, -10]],
    ['FLOAT64', '000000000000f83f', [1.5]],
    ['FLOAT16', '003e00c90100ff7b', [1.5, -10, 2 ** -24, 65_504]],
    ['BFLOAT16', 'c03f20c10100', [1.5, -10, 2 ** -133]],
    ['INT8', '7f80', [127, -128]],
    ['UINT8', '7f80', [127, 128]],
  ] as const)('are little-endian in %s', (type, hex, numbers) => {
    const bytes = Buffer.from(hex, 'hex').toString('latin1');
    expect([...new VectorDecoder(type, numbers.length).decode(bytes)]).toEqual(numbers);
  });

  it.each([
    ['FLOAT32', [0.1], [Math.fround(0.1)]],
    ['FLOAT16', [0.1, 2049, -2051, 4e-8, 2e-8], [0.0999755859375, 2048, -2052, 2 ** -24, 0]],
    ['BFLOAT16', [0.1, 257, 259], [0.10009765625, 256, 260]],
  ] as const)('are rounded to the nearest %s if they come from JSON', (type, numbers, rounded) => {
    expect([...new VectorDecoder(type, numbers.length).decode(numbers)]).toEqual(rounded);
  });
});
