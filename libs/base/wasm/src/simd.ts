import { unsigned } from './encoder.ts';

/**
 * Vector instructions as bytes, by the shape of their lanes. Each gives the same bits on every
 * processor, except in the payload of a NaN. Relaxed SIMD does not, so it has no place here.
 */

const op = (code: number): number[] => [0xfd, ...unsigned(code)];

/** An access to memory that promises no alignment. */
const access =
  (code: number) =>
  (offset = 0): number[] => [...op(code), 0, ...unsigned(offset)];

export const v128 = {
  load: access(0x00),
  /** Loads 8 signed bytes into lanes of 16 bits. */
  loadSignedBytes: access(0x01),
  /** Loads 32 bits into all four lanes. */
  loadSplat: access(0x09),
  store: access(0x0b),
  zero: [...op(0x0c), ...new Array<number>(16).fill(0)],
  and: op(0x4e),
  /** The bits of the first vector that the second lacks. */
  andNot: op(0x4f),
  or: op(0x50),
  xor: op(0x51),
};

export const i8x16 = {
  constant: (lanes: readonly number[]): number[] => [...op(0x0c), ...lanes],
  /** Takes a table and 16 indexes, and looks each index up. */
  swizzle: op(0x0e),
  splat: op(0x0f),
  add: op(0x6e),
};

export const i16x8 = {
  /** These two widen one half of 16 unsigned bytes. */
  extendLow: op(0x89),
  extendHigh: op(0x8a),
  /** Shifts zeros in. */
  shiftRight: op(0x8d),
  add: op(0x8e),
};

export const i32x4 = {
  /** Takes two vectors, and chooses each lane from the eight lanes of both. */
  shuffle: (lanes: readonly number[]): number[] => [
    ...op(0x0d),
    ...lanes.flatMap((lane) => [0, 1, 2, 3].map((byte) => 4 * lane + byte)),
  ],
  lane: (index: number): number[] => [...op(0x1b), index],
  /** The highest bit of each lane, as the four lowest bits of an `i32`. */
  bitmask: op(0xa4),
  /** These two widen one half of 8 unsigned lanes. */
  extendLow: op(0xa9),
  extendHigh: op(0xaa),
  add: op(0xae),
  /** Compares signed lanes. */
  max: op(0xb8),
  /** Multiplies signed lanes of 16 bits, and adds neighbouring products. */
  dot: op(0xba),
};

export const f32x4 = {
  constant: (lanes: readonly number[]): number[] => [
    ...op(0x0c),
    ...new Uint8Array(Float32Array.from(lanes).buffer),
  ],
  isAbove: op(0x44),
  magnitude: op(0xe0),
  add: op(0xe4),
  subtract: op(0xe5),
  multiply: op(0xe6),
  /** Converts signed integers. */
  convert: op(0xfa),
};
