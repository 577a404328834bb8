import { encodeModule } from './encoder.ts';
import type { FunctionBody } from './encoder.ts';
import { add, constant, get, isAbove, set } from './instructions.ts';
import { webAssembly } from './web-assembly.ts';
import type { WasmModule } from './web-assembly.ts';

export const advance = (local: number, bytes: number): number[] =>
  [get(local), constant(bytes), add, set(local)].flat();

export const isBefore = (local: number, end: number): number[] =>
  [get(end), get(local), isAbove].flat();

/** Compiles a module that exports these functions, and imports its memory. */
export function moduleOf(functions: Readonly<Record<string, FunctionBody>>): WasmModule {
  return new webAssembly.Module(
    encodeModule({
      importsMemory: true,
      imports: [],
      functions: Object.values(functions),
      exports: Object.keys(functions).map((name, index) => [name, index]),
    }),
  );
}
