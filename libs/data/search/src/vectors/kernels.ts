import {
  add,
  advance,
  constant,
  f32x4,
  f64,
  get,
  i8x16,
  i16x8,
  i32x4,
  isBefore,
  isEqual,
  isZero,
  load,
  loadDouble,
  loadFloat,
  moduleOf,
  or,
  repeat,
  set,
  shiftLeft,
  store,
  subtract,
  tee,
  v128,
  webAssembly,
  when,
} from '@kiwi/wasm';
import type { FunctionBody, WasmMemory, WasmModule } from '@kiwi/wasm';

/** The kernels take this many dimensions in a round, so vectors are padded to a multiple. */
export const dimensionsPerRound = 32;

/**
 * A block holds the bits of this many rows. It has one byte of each row side by side, then the next
 * byte of each, and so on. An offset for each row follows, and then a factor for each, as floats.
 */
export const rowsPerBlock = 16;

/** The places of three floats behind a row's bytes. They are those of a `ByteCopy`. */
export const scaleWord = 0;
export const normWord = 1;
export const errorWord = 2;

/**
 * A row is far if `a * scale * product + (b * norm + c) * norm + (d * error + e) * error` is above
 * `limit`. The product is that of its bytes and the query's.
 */
export type FarTest = [a: number, b: number, c: number, d: number, e: number, limit: number];
export const farTestBytes = 48;

/** A record has 16 estimates as floats, a bit for each that is too large, and an address. */
export const recordWords = 18;

/** All arguments are addresses in the memory, except `width`, the padded number of dimensions. */
export interface Kernels {
  /**
   * Compares the rows whose offsets from `rows` are in the list from `list` to `end`, at least one.
   * `query` holds a {@link FarTest} as doubles, and then 16-bit numbers. For each row that is not
   * far, it writes the address and the product to `near`. Returns their end.
   */
  compare(
    list: number,
    end: number,
    rows: number,
    near: number,
    query: number,
    width: number,
  ): number;
  /**
   * Scans the blocks from `block` to `end`, at least one. `query` holds the floats `step`, `base`
   * and `limit`, and from its 16th byte a table for each four dimensions. A row's estimate is
   * `offset + factor * (base + step * sum)`, where `sum` adds what its bits select in the tables.
   * Each block with an estimate that is not above the limit gets a record. Returns their end.
   */
  estimate(block: number, end: number, records: number, query: number, width: number): number;
}

const quarters = [0, 1, 2, 3];

function compare(): FunctionBody {
  const list = 0;
  const end = 1;
  const rows = 2;
  const near = 3;
  const query = 4;
  const width = 5;
  const row = 6;
  const rowEnd = 7;
  const at = 8;
  const product = 9;
  const sum = 10;
  const partOfProduct = (quarter: number): number[] =>
    [
      ...[get(row), v128.loadSignedBytes(8 * quarter)],
      ...[get(at), v128.load(farTestBytes + 16 * quarter), i32x4.dot],
    ].flat();
  const ofTest = (index: number): number[] => [...get(query), ...loadDouble(8 * index)];
  const times = (word: number): number[] =>
    [get(rowEnd), loadFloat(4 * word), f64.promote, f64.multiply].flat();
  const rowsInTurn = repeat(
    ...[get(near), get(list), load(), get(rows), add, tee(row), store()],
    ...[get(row), get(width), add, set(rowEnd), get(query), set(at), v128.zero, set(sum)],
    repeat(
      ...[...quarters.map(partOfProduct), i32x4.add, i32x4.add, i32x4.add],
      ...[get(sum), i32x4.add, set(sum)],
      ...[advance(row, dimensionsPerRound), advance(at, 2 * dimensionsPerRound)],
      isBefore(row, rowEnd),
    ),
    get(near),
    ...quarters.flatMap((lane) => [get(sum), i32x4.lane(lane)]),
    ...[add, add, add, tee(product), store(4)],
    ...[ofTest(0), times(scaleWord), get(product), f64.convert, f64.multiply],
    ...[ofTest(1), times(normWord), ofTest(2), f64.add, times(normWord), f64.add],
    ...[ofTest(3), times(errorWord), ofTest(4), f64.add, times(errorWord), f64.add],
    ...[ofTest(5), f64.isAbove, isZero, when(advance(near, 8))],
    ...[advance(list, 4), isBefore(list, end)],
  );
  const code = [rowsInTurn, get(near)].flat();
  return { signature: { parameters: 6, results: 1 }, locals: 4, vectorLocals: 1, code };
}

function estimate(): FunctionBody {
  const block = 0;
  const end = 1;
  const record = 2;
  const query = 3;
  const width = 4;
  const table = 5;
  const left = 6;
  const mask = 7;
  const nibble = 8;
  const bits = 9;
  const sum = 10;
  const low = 11;
  const high = 12;
  const lookUp = (quarter: number): number[][] => [
    ...[get(block), v128.load(16 * quarter), set(bits)],
    ...[get(table), v128.load(16 + 32 * quarter), get(bits), get(nibble), v128.and, i8x16.swizzle],
    ...[get(table), v128.load(32 + 32 * quarter), get(bits), constant(4), i16x8.shiftRight],
    ...[get(nibble), v128.and, i8x16.swizzle, i8x16.add],
  ];
  const parameter = (index: number): number[] => [...get(query), ...v128.loadSplat(4 * index)];
  const judge = (quarter: number): number[][] => [
    ...[get(record), get(quarter < 2 ? low : high)],
    ...[quarter % 2 === 0 ? i32x4.extendLow : i32x4.extendHigh, f32x4.convert],
    ...[parameter(0), f32x4.multiply, parameter(1), f32x4.add],
    ...[get(block), v128.load(4 * rowsPerBlock + 16 * quarter), f32x4.multiply],
    ...[get(block), v128.load(16 * quarter), f32x4.add, tee(sum), v128.store(16 * quarter)],
    ...[get(sum), parameter(2), f32x4.isAbove, i32x4.bitmask, constant(4 * quarter), shiftLeft],
  ];
  const blocks = repeat(
    ...[get(record), get(block), store(4 * rowsPerBlock + 4)],
    ...[get(query), set(table), get(width), set(left), v128.zero, tee(low), set(high)],
    repeat(
      ...[...quarters.flatMap(lookUp), i8x16.add, i8x16.add, i8x16.add, tee(sum)],
      ...[i16x8.extendLow, get(low), i16x8.add, set(low)],
      ...[get(sum), i16x8.extendHigh, get(high), i16x8.add, set(high)],
      ...[advance(block, 2 * dimensionsPerRound), advance(table, 4 * dimensionsPerRound)],
      ...[get(left), constant(dimensionsPerRound), subtract, tee(left)],
    ),
    ...[...quarters.flatMap(judge), or, or, or, tee(mask), constant(0xffff), isEqual, isZero],
    when(get(record), get(mask), store(4 * rowsPerBlock), advance(record, 4 * recordWords)),
    ...[advance(block, 8 * rowsPerBlock), isBefore(block, end)],
  );
  const code = [constant(15), i8x16.splat, set(nibble), blocks, get(record)].flat();
  return { signature: { parameters: 5, results: 1 }, locals: 3, vectorLocals: 5, code };
}

/** The first vector compiles it, so a node without vectors needs no SIMD. */
let compiled: WasmModule | undefined;

export function kernelsOn(memory: WasmMemory): Kernels {
  compiled ??= moduleOf({ compare: compare(), estimate: estimate() });
  return new webAssembly.Instance(compiled, { env: { memory } }).exports as unknown as Kernels;
}
