import { and, call, constant, get, loadByte, when } from '@kiwi/wasm';
import type { Insertion } from '../wasm/insert-code.ts';
import { luaFunctions, markedAt, readOnlyErrorAddress } from './lua-layout.ts';

export const readOnlyError = 'Attempt to modify a readonly table';

/** The one bit of an object's marks that the garbage collector neither uses nor clears. */
export const readOnlyMark = 0x80;

const state = 0;
const table = 1;

const refuseWrite = [
  ...[get(table), loadByte(markedAt), constant(readOnlyMark), and],
  when(get(state), constant(readOnlyErrorAddress), constant(0), call(luaFunctions.luaG_runerror)),
].flat();

/**
 * Adds read-only tables to Lua 5.1, which has none. Every assignment and every raw write passes
 * through one of these functions.
 */
export const readOnlyChecks: readonly Insertion[] = [
  { into: luaFunctions.luaH_set, at: 'start', code: refuseWrite },
  { into: luaFunctions.luaH_setnum, at: 'start', code: refuseWrite },
];
