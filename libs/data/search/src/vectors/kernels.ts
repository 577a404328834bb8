import {
  add,
  constant,
  encodeModule,
  f32x4,
  get,
  i8x16,
  i16x8,
  i32x4,
  isAbove,
  isEqual,
  isZero,
  load,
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

/** A record has 16 estimates as floats, a bit for each that is too large, and an address. */
export const recordWords = 18;

/** All arguments are addresses in the memory, except `width`, the padded number of dimensions. */
export interface Kernels {
  /**
   * Reads the addresses of rows from `list` to `end`, at least one. For each, it writes the product
   * of the row's bytes and the query's 16-bit numbers to `products`.
   */
  multiply(list: number, end: number, products: number, query: number, width: number): void;
  /**
   * Scans the blocks from `block` to `end`, at least one. `query` holds the floats `step`, `base`
   * and `limit`, and from its 16th byte a table for each four dimensions. A row's estimate is
   * `offset + factor * (base + step * sum)`, where `sum` adds what its bits select in the tables.
   * Each block with an estimate that is not above the limit gets a record. Returns their end.
   */
  estimate(block: number, end: number, records: number, query: number, width: number): number;
}

const advance = (local: number, bytes: number): number[] =>
  [get(local), constant(bytes), add, set(local)].flat();
const isBefore = (local: number, end: number): number[] => [get(end), get(local), isAbove].flat();
const quarters = [0, 1, 2, 3];

function multiply(): FunctionBody {
  const [list, end, products, query, width, row, rowEnd, at, sum] = [0, 1, 2, 3, 4, 5, 6, 7, 8];
  const product = (quarter: number): number[] =>
    [
      get(row),
      v128.loadSignedBytes(8 * quarter),
      get(at),
      v128.load(16 * quarter),
      i32x4.dot,
    ].flat();
  const code = repeat(
    ...[get(list), load(), tee(row), get(width), add, set(rowEnd)],
    ...[get(query), set(at), v128.zero, set(sum)],
    repeat(
      ...[product(0), product(1), i32x4.add, product(2), product(3), i32x4.add, i32x4.add],
      ...[get(sum), i32x4.add, set(sum)],
      ...[advance(row, dimensionsPerRound), advance(at, 2 * dimensionsPerRound)],
      isBefore(row, rowEnd),
    ),
    get(products),
    ...quarters.flatMap((lane) => [get(sum), i32x4.lane(lane)]),
    ...[add, add, add, store()],
    ...[advance(list, 4), advance(products, 4), isBefore(list, end)],
  );
  return { signature: { parameters: 5, results: 0 }, locals: 3, vectorLocals: 1, code };
}

function estimate(): FunctionBody {
  const [block, end, record, query, width, table, left, mask] = [0, 1, 2, 3, 4, 5, 6, 7];
  const [nibble, bits, sum, low, high] = [8, 9, 10, 11, 12];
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
  compiled ??= new webAssembly.Module(
    encodeModule({
      importsMemory: true,
      imports: [],
      functions: [multiply(), estimate()],
      exports: [
        ['multiply', 0],
        ['estimate', 1],
      ],
    }),
  );
  return new webAssembly.Instance(compiled, { env: { memory } }).exports as unknown as Kernels;
}
