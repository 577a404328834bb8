import * as wasm from '@kiwi/wasm';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import { onesOf } from './bit-search.ts';
import { plainSextetKernels, sextetFunctions } from './sextet-kernels.ts';
import type { SextetKernels } from './sextet-kernels.ts';

/** A length to count or combine must be a positive multiple of this. */
export const strideBytes = 64;
/** One page of WebAssembly. */
export const kernelMemoryBytes = 65_536;

/** Combines the bytes at two addresses into those at a third, which may be one of the two. */
type Combine = (target: number, a: number, b: number, length: number) => void;

/** Loops over the bits in a memory of their own, which holds nothing between commands. */
export interface BitKernels
  extends SextetKernels, Readonly<Record<'and' | 'andNot' | 'or' | 'xor', Combine>> {
  readonly memory: Latin1Buffer;
  /** The number of ones at the start of the memory. */
  readonly count: (length: number) => number;
}

let kernels: BitKernels | undefined;

/** The fastest kernels that this process can have. All give the same results. */
export function bitKernels(): BitKernels {
  try {
    return (kernels ??= webAssemblyKernels());
  } catch {
    // A WebAssembly memory takes gigabytes of addresses, which `ulimit -v` may refuse, and old
    // processors lack SIMD. Neither may stop a member that applies BITOP.
    return (kernels = plainKernels());
  }
}

export function webAssemblyKernels(): BitKernels {
  const { v128, webAssembly } = wasm;
  const module = wasm.moduleOf({
    ...sextetFunctions(),
    count: counting(),
    and: combining(v128.and),
    andNot: combining(v128.andNot),
    or: combining(v128.or),
    xor: combining(v128.xor),
  });
  const memory = new webAssembly.Memory({ initial: 1, maximum: 1 });
  const { exports } = new webAssembly.Instance(module, { env: { memory } });
  return { ...exports, memory: Buffer.from(memory.buffer) } as BitKernels;
}

/** Repeats code for each step of a stride. */
function unrolled(stepBytes: number, code: (offset: number) => number[][]): number[] {
  return Array.from({ length: strideBytes / stepBytes }, (_, i) => code(i * stepBytes)).flat(2);
}

/** x86-64 has one instruction for the ones of a word, and none for those of a vector. */
function counting(): wasm.FunctionBody {
  const { add, advance, get, i64, isBefore, repeat, set } = wasm;
  const length = 0;
  const at = 1;
  const ones = 2;
  const loop = repeat(
    get(ones),
    unrolled(8, (offset) => [get(at), i64.load(offset), i64.countOnes, i64.wrap, add]),
    set(ones),
    advance(at, strideBytes),
    isBefore(at, length),
  );
  return { signature: { parameters: 1, results: 1 }, locals: 2, code: [...loop, ...get(ones)] };
}

function combining(instruction: number[]): wasm.FunctionBody {
  const { advance, get, isBefore, repeat, v128 } = wasm;
  const target = 0;
  const a = 1;
  const b = 2;
  const length = 3;
  const done = 4;
  const code = repeat(
    unrolled(16, (offset) => [
      get(target),
      ...[a, b].flatMap((operand) => [get(operand), v128.load(offset)]),
      instruction,
      v128.store(offset),
    ]),
    ...[target, a, b, done].map((local) => advance(local, strideBytes)),
    isBefore(done, length),
  );
  return { signature: { parameters: 4, results: 0 }, locals: 1, code };
}

export function plainKernels(): BitKernels {
  const words = new Int32Array(kernelMemoryBytes / 4);
  const wordAt = (address: number) => words[address >> 2] as number;
  const by =
    (operate: (a: number, b: number) => number): Combine =>
    (target, a, b, length) => {
      for (let at = 0; at < length; at += 4) {
        words[(target + at) >> 2] = operate(wordAt(a + at), wordAt(b + at));
      }
    };
  return {
    ...plainSextetKernels(new DataView(words.buffer)),
    memory: Buffer.from(words.buffer) as Latin1Buffer,
    count: (length) => {
      let ones = 0;
      for (let at = 0; at < length; at += 4) ones += onesOf(wordAt(at));
      return ones;
    },
    and: by((a, b) => a & b),
    andNot: by((a, b) => a & ~b),
    or: by((a, b) => a | b),
    xor: by((a, b) => a ^ b),
  };
}
