import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { compileLua } from '../lua/lua-module.ts';
import type { WasmModule } from '../wasm/web-assembly.ts';

/** Reads and compiles the Lua module of the package `wasmoon-lua5.1`. */
export function loadLua(): WasmModule {
  const entry = createRequire(import.meta.url).resolve('wasmoon-lua5.1');
  return compileLua(readFileSync(join(dirname(entry), 'liblua5.1.wasm')));
}
