import { encodeModule, webAssembly } from '@kiwi/wasm';

/** A C function of Lua (`lua_CFunction`): takes the state and returns its number of results. */
export type HostFunction = (state: number) => number;

/**
 * A function table accepts only functions of WebAssembly. This module imports ours and exports
 * them.
 */
export function wrapHostFunctions(
  functions: readonly HostFunction[],
  hook: (state: number, activation: number) => void,
): Readonly<Record<string, unknown>> {
  const bytes = encodeModule({
    importsMemory: false,
    imports: [
      ...functions.map((_, i) => ({
        module: 'host',
        name: String(i),
        signature: { parameters: 1, results: 1 },
      })),
      { module: 'host', name: 'hook', signature: { parameters: 2, results: 0 } },
    ],
    functions: [],
    exports: [
      ...functions.map((_, i) => [String(i), i] as const),
      ['hook', functions.length] as const,
    ],
  });
  const host = { ...Object.fromEntries(functions.map((one, i) => [String(i), one])), hook };
  return new webAssembly.Instance(new webAssembly.Module(bytes), { host }).exports;
}
