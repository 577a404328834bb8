// Loops over numbers of six bits, which are the registers of a dense HyperLogLog. Four of them fill
// three bytes, the first in the lowest bits.
import * as wasm from '@kiwi/wasm';

/** Lengths are positive multiples of 12 bytes. The kernels may touch four bytes behind them. */
export interface SextetKernels {
  /** Writes the larger of each pair of numbers. The target overlaps neither operand. */
  readonly larger: (target: number, a: number, b: number, length: number) => void;
  /** Counts each value of the numbers from `at` to `end` in the histograms at address 0. */
  readonly tally: (at: number, end: number) => void;
}

export const sextetValues = 64;
const mask = sextetValues - 1;
const shifts = [0, 6, 12, 18];
/** Increments of one counter wait for each other, so neighbours count in different histograms. */
export const histogramsBytes = shifts.length * sextetValues * 4;

export function sextetFunctions(): Record<keyof SextetKernels, wasm.FunctionBody> {
  return { larger: choosingLarger(), tally: tallying() };
}

function choosingLarger(): wasm.FunctionBody {
  const { advance, get, i8x16, i32x4, isBefore, repeat, set, v128 } = wasm;
  const target = 0;
  const a = 1;
  const b = 2;
  const length = 3;
  const done = 4;
  const ofA = 5;
  const ofB = 6;
  const spread = 7;
  const gather = 8;
  const masks = 9;
  const bytes = (byteAt: (i: number) => number) =>
    i8x16.constant(Array.from({ length: 16 }, (_, i) => byteAt(i) & 0xff));
  const code = [
    // These two move three bytes into each lane of 32 bits, and back.
    [bytes((i) => i - (i >> 2)), set(spread)],
    [bytes((i) => i + Math.floor(i / 3)), set(gather)],
    ...shifts.map((shift, n) => [bytes((i) => (mask << shift) >> (8 * (i % 4))), set(masks + n)]),
    repeat(
      [get(a), v128.load(), get(spread), i8x16.swizzle, set(ofA)].flat(),
      [get(b), v128.load(), get(spread), i8x16.swizzle, set(ofB)].flat(),
      get(target),
      ...shifts.flatMap((_, n) => [
        ...[ofA, ofB].flatMap((lanes) => [get(lanes), get(masks + n), v128.and]),
        i32x4.max,
        n === 0 ? [] : v128.or,
      ]),
      [get(gather), i8x16.swizzle, v128.store()].flat(),
      ...[target, a, b, done].map((local) => advance(local, 12)),
      isBefore(done, length),
    ),
  ].flat(2);
  return { signature: { parameters: 4, results: 0 }, locals: 1, vectorLocals: 8, code };
}

function tallying(): wasm.FunctionBody {
  const { add, and, constant, get, load, set, shiftLeft, shiftRight, store, tee } = wasm;
  const at = 0;
  const end = 1;
  const offsets = 2;
  const counter = 3;
  const code = wasm.repeat(
    [get(at), load(), constant(2), shiftLeft, set(offsets)].flat(),
    ...shifts.flatMap((shift, n) => [
      [get(offsets), constant(shift), shiftRight, constant(4 * mask), and, tee(counter)].flat(),
      [get(counter), load(4 * sextetValues * n), constant(1), add].flat(),
      store(4 * sextetValues * n),
    ]),
    wasm.advance(at, 3),
    wasm.isBefore(at, end),
  );
  return { signature: { parameters: 2, results: 0 }, locals: 2, code };
}

export function plainSextetKernels(memory: DataView): SextetKernels {
  const bitsAt = (address: number, shift: number) =>
    memory.getInt32(address, true) & (mask << shift);
  return {
    larger: (target, a, b, length) => {
      for (let at = 0; at < length; at += 3) {
        let bits = 0;
        for (const shift of shifts) bits |= Math.max(bitsAt(a + at, shift), bitsAt(b + at, shift));
        memory.setInt32(target + at, bits, true);
      }
    },
    tally: (start, end) => {
      for (let at = start; at < end; at += 3) {
        for (const shift of shifts) {
          const counter = 4 * (bitsAt(at, shift) >> shift);
          memory.setInt32(counter, memory.getInt32(counter, true) + 1, true);
        }
      }
    },
  };
}
