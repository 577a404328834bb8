import { globalsIndex } from '../lua/lua-api.ts';
import { stateOffsets, stringTableOffsets } from '../lua/lua-layout.ts';
import { scratchBytes } from '../lua/lua-machine.ts';
import type { LuaMachine } from '../lua/lua-machine.ts';
import type { Sandbox } from './sandbox.ts';

// Scripts can see the layout of their memory, so a change of this file needs a new revision.

/** A shorter source leaves too little garbage to be worth a second load. */
const sourceBytesMin = 1024;
/** A run can make this many strings before Lua must rehash all of them. */
const spareStrings = 128;

export function isWorthReloading(source: string): boolean {
  return source.length >= sourceBytesMin && source.length < scratchBytes;
}

/**
 * Loads the function at the top of the stack into fresh memory. This leaves behind the holes of the
 * source and of the compiler's garbage, which every run would have to restore.
 *
 * @returns false if the code is too large, or Lua's verifier rejects it. The function is lost then.
 */
export function reloadFunction(sandbox: Sandbox): boolean {
  const code = dumpFunction(sandbox.machine);
  if (code === null || code.length >= scratchBytes) return false;
  sandbox.begin(sandbox.base, 1);
  const { machine } = sandbox;
  const address = machine.scratchText(code);
  // The code contains its name, so the terminating zero serves as an empty one.
  const name = address + code.length;
  return machine.api.luaL_loadbuffer(machine.state, address, code.length, name) === 0;
}

function dumpFunction(machine: LuaMachine): string | null {
  const { api, state } = machine;
  machine.getField(state, globalsIndex, 'string');
  machine.getField(state, -1, 'dump');
  api.lua_pushvalue(state, -3);
  return api.lua_pcall(state, 1, 1, 0) === 0 ? machine.text(state, -1) : null;
}

/** Doubles Lua's table of strings if it is nearly full, because each run would do that again. */
export function reserveStrings(machine: LuaMachine): void {
  const { api, state, memory } = machine;
  const table = machine.wordAt(state + stateOffsets.global);
  const countAt = (table + stringTableOffsets.count) >> 2;
  // Lua's API has no call for this, but a new string grows a table that seems to be full.
  (memory.words[countAt] as number) += spareStrings;
  machine.pushText(state, '\0reserve');
  (memory.words[countAt] as number) -= spareStrings;
  api.lua_settop(state, -2);
}
