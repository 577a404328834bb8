import { webAssembly } from '@kiwi/wasm';
import type { WasmImports, WasmModule } from '@kiwi/wasm';
import type { LuaApi } from './lua-api.ts';

/** Thrown to unwind the C stack, where C would call `longjmp`. */
class LongJump extends Error {}

/** Lua has called for something that scripts lack, such as a file. */
export class MissingImport extends Error {}

const longJump = new LongJump('longjmp');

/**
 * What the module expects of its surroundings (Emscripten's runtime). It calls `exit` when a
 * credit is used up, to ask the host, and when nothing catches an error. Scripts need only error
 * handling: they have no files, environment or clock, so every other function throws.
 */
export function runtimeImports(
  module: WasmModule,
  api: () => LuaApi,
  onError: () => void,
  exit: (status: number) => void,
): WasmImports {
  /** Functions of the table, in which Lua's own ones stay where they are. */
  const called: ((a?: number, b?: number) => void)[] = [];
  const implemented: Record<string, (...args: number[]) => number | void> = {
    /** `setjmp` and a call: a long jump ends it, everything else passes through. */
    invoke_vii(index = 0, a, b) {
      const lua = api();
      const stack = lua.stackSave();
      const call = (called[index] ??= lua.__indirect_function_table.get(index) as () => void);
      try {
        call(a, b);
      } catch (error) {
        if (error !== longJump) throw error;
        lua.stackRestore(stack);
        lua.setThrew(1, 0);
      }
    },
    exit(status = 0) {
      exit(status);
    },
    _emscripten_throw_longjmp() {
      onError();
      throw longJump;
    },
    emscripten_memcpy_js(target = 0, from = 0, length = 0) {
      new Uint8Array(api().memory.buffer).copyWithin(target, from, from + length);
    },
    environ_sizes_get(count = 0, bytes = 0) {
      const words = new Int32Array(api().memory.buffer);
      words[count >> 2] = 0;
      words[bytes >> 2] = 0;
      return 0;
    },
    environ_get: () => 0,
  };
  const imports: Record<string, Record<string, unknown>> = {};
  for (const { module: group, name } of webAssembly.Module.imports(module)) {
    (imports[group] ??= {})[name] =
      implemented[name] ??
      (() => {
        throw new MissingImport(`a script reached ${name}, which does not exist here`);
      });
  }
  return imports;
}
