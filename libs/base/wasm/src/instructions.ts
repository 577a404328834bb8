import { signed, unsigned } from './encoder.ts';

/** Instructions of WebAssembly as bytes (Core Specification, chapter 5, "Instructions"). */

export const get = (local: number): number[] => [0x20, ...unsigned(local)];
export const getGlobal = (index: number): number[] => [0x23, ...unsigned(index)];
export const set = (local: number): number[] => [0x21, ...unsigned(local)];
export const tee = (local: number): number[] => [0x22, ...unsigned(local)];
export const constant = (value: number): number[] => [0x41, ...signed(value)];
export const load = (offset = 0): number[] => [0x28, 2, ...unsigned(offset)];
export const loadByte = (offset = 0): number[] => [0x2d, 0, ...unsigned(offset)];
export const loadFloat = (offset = 0): number[] => [0x2a, 2, ...unsigned(offset)];
export const loadDouble = (offset = 0): number[] => [0x2b, 3, ...unsigned(offset)];
export const doubleConstant = (littleEndian: Uint8Array): number[] => [0x44, ...littleEndian];
export const store = (offset = 0): number[] => [0x36, 2, ...unsigned(offset)];
export const storeByte = (offset = 0): number[] => [0x3a, 0, ...unsigned(offset)];
export const storeDouble = (offset = 0): number[] => [0x39, 3, ...unsigned(offset)];
export const call = (index: number): number[] => [0x10, ...unsigned(index)];
export const when = (...body: number[][]): number[] => [0x04, 0x40, ...body.flat(), 0x0b];
/** The beginning of a loop without a result. */
export const loop = [0x03, 0x40];
/** Runs the body, and again as long as it leaves a value other than 0. */
export const repeat = (...body: number[][]): number[] => [...loop, ...body.flat(), 0x0d, 0, 0x0b];
export const isZero = [0x45];
export const isEqual = [0x46];
export const isBelow = [0x48];
export const isAbove = [0x4b];
export const isAtMost = [0x4d];
export const doublesDiffer = [0x62];
export const countLeadingZeros = [0x67];
export const add = [0x6a];
export const subtract = [0x6b];
export const and = [0x71];
export const or = [0x72];
export const xor = [0x73];
export const shiftLeft = [0x74];
export const shiftRight = [0x76];
export const drop = [0x1a];
export const select = [0x1b];
export const finish = [0x0f];
export const memoryPages = [0x3f, 0];
export const growMemory = [0x40, 0];
export const copyMemory = [0xfc, 10, 0, 0];

export const i64 = {
  load: (offset = 0): number[] => [0x29, 3, ...unsigned(offset)],
  countOnes: [0x7b],
  /** Keeps the lower half, as an `i32`. */
  wrap: [0xa7],
};

/** Arithmetic on doubles. */
export const f64 = {
  isAbove: [0x64],
  add: [0xa0],
  multiply: [0xa2],
  /** Converts a signed integer. */
  convert: [0xb7],
  /** Converts a float. */
  promote: [0xbb],
};
