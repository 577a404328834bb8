import type { Insertion } from '../wasm/insert-code.ts';
import { constant, finish, get, getGlobal, isEqual, subtract, when } from '../wasm/instructions.ts';
import { luaFunctions } from './lua-layout.ts';

const tableBytes = 40;
const stackPointer = getGlobal(0);
/** The C stack has 4 MiB. Lua uses less than the highest, and the scratch buffer is the lowest. */
const distance = 2 * 1024 * 1024;

/**
 * Each protected call takes a table for `setjmp` from `malloc`, whose heap would grow into Lua's
 * arena when some 20 calls are nested. So the table lies at a fixed distance from the call's frame,
 * in a part of the C stack that nothing else uses, and `free` has nothing to do.
 */
export const jumpTables: readonly Insertion[] = [
  {
    into: luaFunctions.dlmalloc,
    at: 'start',
    code: [
      ...[get(0), constant(tableBytes), isEqual],
      when(stackPointer, constant(distance), subtract, finish),
    ].flat(),
  },
  { into: luaFunctions.free, at: 'start', code: finish },
];
