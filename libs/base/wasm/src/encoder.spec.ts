import { describe, expect, it } from '@jest/globals';
import { encodeModule, readUnsigned, unsigned } from './encoder.ts';
import { add, constant, get, repeat, set, store, subtract, tee } from './instructions.ts';
import { f32x4, i8x16, i16x8, i32x4, v128 } from './simd.ts';
import { webAssembly } from './web-assembly.ts';

/** Runs code with one local of each type, and returns the first 16 bytes of its memory. */
function run(code: number[][], ...operands: ArrayBufferView[]): ArrayBuffer {
  const memory = new webAssembly.Memory({ initial: 1 });
  operands.forEach(({ buffer }, at) => {
    new Uint8Array(memory.buffer).set(new Uint8Array(buffer), 16 * (at + 1));
  });
  const signature = { parameters: 0, results: 0 };
  const bytes = encodeModule({
    importsMemory: true,
    imports: [],
    functions: [{ signature, locals: 2, vectorLocals: 1, code: code.flat() }],
    exports: [['run', 0]],
  });
  const { exports } = new webAssembly.Instance(new webAssembly.Module(bytes), { env: { memory } });
  (exports['run'] as () => void)();
  return memory.buffer.slice(0, 16);
}

const [first, second] = [16, 32].map((at) => [...constant(0), ...v128.load(at)]) as [
  number[],
  number[],
];
const stored = (...code: number[][]): number[][] => [constant(0), ...code, tee(2), v128.store()];

describe('the encoder', () => {
  it.each([0, 127, 128, 2 ** 32 - 1])('reads the integer %d as it wrote it', (value) => {
    const bytes = Uint8Array.from(unsigned(value));
    expect(readUnsigned(bytes, 0)).toEqual({ value, next: bytes.length });
  });

  it('repeats a body while it leaves a value other than 0', () => {
    const sum = repeat(get(1), get(0), add, set(1), get(0), constant(1), subtract, tee(0));
    const code = [constant(100), set(0), sum, constant(0), get(1), store()];
    expect(new Int32Array(run(code))[0]).toBe(5050);
  });

  it('multiplies signed bytes with lanes of 16 bits', () => {
    const code = stored(constant(16), v128.loadSignedBytes(), second, i32x4.dot);
    const bytes = Int8Array.of(-127, 2, 3, 4, 5, 6, 7, 8);
    const result = run(code, bytes, Int16Array.of(1000, 1, 0, -1, 2, 2, 0, 0));
    expect([...new Int32Array(result)]).toEqual([-126_998, -4, 22, 0]);
  });

  it('looks bytes up in a table, and widens them without a sign', () => {
    const code = stored(first, second, i8x16.swizzle, i16x8.extendLow, i32x4.extendHigh);
    const result = run(code, Uint8Array.of(9, 200, 7), Uint8Array.of(0, 0, 0, 0, 2, 1, 0, 16));
    expect([...new Int32Array(result)]).toEqual([7, 200, 9, 0]);
  });

  it('finds no NaN above anything', () => {
    const code = [constant(0), first, second, f32x4.isAbove, i32x4.bitmask, store()];
    const result = run(code, Float32Array.of(2, 1, NaN, Infinity), Float32Array.of(1, 1, 1, 1));
    expect(new Int32Array(result)[0]).toBe(0b1001);
  });
});
