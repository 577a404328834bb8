import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { WasmModule } from '@kiwi/wasm';
import { compileLua } from '../lua/lua-module.ts';

/** A module has no state, so the nodes of one process share it. */
let compiled: WasmModule | undefined;

/** Reads and compiles the Lua module of the package `wasmoon-lua5.1`, once. */
export function loadLua(): WasmModule {
  if (compiled !== undefined) return compiled;
  const entry = createRequire(import.meta.url).resolve('wasmoon-lua5.1');
  compiled = compileLua(readFileSync(join(dirname(entry), 'liblua5.1.wasm')));
  return compiled;
}
