import {
  add,
  advance,
  and,
  constant,
  f32x4,
  get,
  i32x4,
  isAbove,
  isBefore,
  moduleOf,
  or,
  repeat,
  set,
  shiftLeft,
  storeByte,
  tee,
  v128,
  webAssembly,
  xor,
} from '@kiwi/wasm';
import type { FunctionBody, WasmMemory } from '@kiwi/wasm';

/**
 * These work on the floats from `start` to `end`. All arguments are addresses. A sum is written as
 * four floats, which the caller adds up.
 */
export interface RotationKernels {
  /**
   * Multiplies by the float at `sums`, and subtracts the centre. Then it writes two sums there: of
   * the squares, and of the products with the centre.
   */
  subtract(start: number, end: number, centre: number, sums: number): void;
  /**
   * Multiplies by the factors, and applies the Walsh-Hadamard transform. The number of floats is a
   * power of two, and at least 8.
   */
  transform(start: number, end: number, factors: number): void;
  /** Writes a bit for each float, which is set if that is positive, and the sum of magnitudes. */
  signs(start: number, end: number, bits: number, sums: number): void;
}

const start = 0;
const end = 1;

function subtract(): FunctionBody {
  const centre = 2;
  const sums = 3;
  const scale = 4;
  const middle = 5;
  const rest = 6;
  const squares = 7;
  const along = 8;
  const addTo = (sum: number, factor: number): number[] =>
    [get(rest), get(factor), f32x4.multiply, get(sum), f32x4.add, set(sum)].flat();
  const code = [
    ...[get(sums), v128.loadSplat(), set(scale)],
    repeat(
      ...[get(start), get(start), v128.load(), get(scale), f32x4.multiply],
      ...[get(centre), v128.load(), tee(middle), f32x4.subtract, tee(rest), v128.store()],
      ...[addTo(squares, rest), addTo(along, middle)],
      ...[advance(start, 16), advance(centre, 16), isBefore(start, end)],
    ),
    ...[get(sums), get(squares), v128.store(), get(sums), get(along), v128.store(16)],
  ].flat();
  return { signature: { parameters: 4, results: 0 }, locals: 0, vectorLocals: 5, code };
}

function transform(): FunctionBody {
  const factors = 2;
  const at = 3;
  const other = 4;
  const stride = 5;
  const offset = 6;
  const a = 7;
  const b = 8;
  /** The sums and differences of pairs of lanes within one vector. */
  const withinLanes = (partners: number[], signs: number[]): number[] =>
    [
      ...[tee(a), get(a), i32x4.shuffle(partners)],
      ...[get(a), f32x4.constant(signs), f32x4.multiply, f32x4.add],
    ].flat();
  const firstPass = repeat(
    ...[get(at), get(at), v128.load(), get(factors), v128.load(), f32x4.multiply],
    withinLanes([1, 0, 3, 2], [1, -1, 1, -1]),
    withinLanes([2, 3, 0, 1], [1, 1, -1, -1]),
    ...[v128.store(), advance(at, 16), advance(factors, 16), isBefore(at, end)],
  );
  const pass = repeat(
    ...[get(at), v128.load(), set(a), get(at), get(stride), add, tee(other), v128.load(), set(b)],
    ...[get(at), get(a), get(b), f32x4.add, v128.store()],
    ...[get(other), get(a), get(b), f32x4.subtract, v128.store()],
    // The next offset in which the bit of the stride is not set.
    ...[get(offset), get(stride), add, constant(16), add, get(stride), constant(-1), xor, and],
    ...[tee(offset), get(start), add, set(at), isBefore(at, end)],
  );
  const code = [
    ...[get(start), set(at), firstPass, constant(16), set(stride)],
    repeat(
      ...[constant(0), set(offset), get(start), set(at), pass],
      ...[get(end), get(stride), get(stride), add, tee(stride), get(start), add, isAbove],
    ),
  ].flat();
  return { signature: { parameters: 3, results: 0 }, locals: 4, vectorLocals: 2, code };
}

function signs(): FunctionBody {
  const bits = 2;
  const sums = 3;
  const numbers = 4;
  const sum = 5;
  const fourSigns = (offset: number): number[] =>
    [
      ...[get(start), v128.load(offset), tee(numbers), f32x4.magnitude, get(sum), f32x4.add],
      ...[set(sum), get(numbers), v128.zero, f32x4.isAbove, i32x4.bitmask],
    ].flat();
  const code = [
    repeat(
      ...[get(bits), fourSigns(0), fourSigns(16), constant(4), shiftLeft, or, storeByte()],
      ...[advance(start, 32), advance(bits, 1), isBefore(start, end)],
    ),
    ...[get(sums), get(sum), v128.store()],
  ].flat();
  return { signature: { parameters: 4, results: 0 }, locals: 0, vectorLocals: 2, code };
}

export function rotationKernelsOn(memory: WasmMemory): RotationKernels {
  const module = moduleOf({ subtract: subtract(), transform: transform(), signs: signs() });
  const { exports } = new webAssembly.Instance(module, { env: { memory } });
  return exports as unknown as RotationKernels;
}
