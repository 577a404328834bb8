import type { WasmMemory, WasmTable } from '@kiwi/wasm';

/** The address of a `lua_State`. */
export type LuaStatePointer = number;

/**
 * The exports of the WebAssembly module that are used here: Lua's C API, and Emscripten's runtime.
 */
export interface LuaApi {
  readonly memory: WasmMemory;
  readonly __indirect_function_table: WasmTable;
  __wasm_call_ctors(): void;
  emscripten_stack_init(): void;
  emscripten_stack_get_base(): number;
  emscripten_stack_get_end(): number;
  stackSave(): number;
  stackRestore(address: number): void;
  setThrew(threw: number, value: number): void;
  malloc(bytes: number): number;

  lua_newstate(allocator: number, userData: number): LuaStatePointer;
  lua_gettop(state: LuaStatePointer): number;
  lua_settop(state: LuaStatePointer, index: number): void;
  lua_pushvalue(state: LuaStatePointer, index: number): void;
  lua_remove(state: LuaStatePointer, index: number): void;
  lua_insert(state: LuaStatePointer, index: number): void;
  lua_replace(state: LuaStatePointer, index: number): void;
  lua_checkstack(state: LuaStatePointer, extra: number): number;
  lua_type(state: LuaStatePointer, index: number): number;
  lua_toboolean(state: LuaStatePointer, index: number): number;
  lua_tonumber(state: LuaStatePointer, index: number): number;
  lua_tolstring(state: LuaStatePointer, index: number, length: number): number;
  lua_topointer(state: LuaStatePointer, index: number): number;
  lua_objlen(state: LuaStatePointer, index: number): number;
  lua_isnumber(state: LuaStatePointer, index: number): number;
  lua_pushnil(state: LuaStatePointer): void;
  lua_pushnumber(state: LuaStatePointer, value: number): void;
  lua_pushboolean(state: LuaStatePointer, value: number): void;
  lua_pushlstring(state: LuaStatePointer, address: number, length: number): void;
  lua_pushlightuserdata(state: LuaStatePointer, address: number): void;
  lua_pushcclosure(state: LuaStatePointer, index: number, upvalues: number): void;
  lua_newuserdata(state: LuaStatePointer, bytes: number): number;
  lua_createtable(state: LuaStatePointer, elements: number, fields: number): void;
  lua_rawget(state: LuaStatePointer, index: number): void;
  lua_rawgeti(state: LuaStatePointer, index: number, position: number): void;
  lua_rawset(state: LuaStatePointer, index: number): void;
  lua_rawseti(state: LuaStatePointer, index: number, position: number): void;
  lua_gettable(state: LuaStatePointer, index: number): void;
  lua_next(state: LuaStatePointer, index: number): number;
  lua_concat(state: LuaStatePointer, count: number): void;
  lua_setmetatable(state: LuaStatePointer, index: number): number;
  lua_getmetatable(state: LuaStatePointer, index: number): number;
  lua_call(state: LuaStatePointer, parameters: number, results: number): void;
  lua_pcall(
    state: LuaStatePointer,
    parameters: number,
    results: number,
    errorHandler: number,
  ): number;
  lua_resume(state: LuaStatePointer, parameters: number): number;
  lua_error(state: LuaStatePointer): number;
  lua_gc(state: LuaStatePointer, what: number, data: number): number;
  lua_sethook(state: LuaStatePointer, hook: number, mask: number, count: number): number;
  lua_getstack(state: LuaStatePointer, level: number, activation: number): number;
  lua_getinfo(state: LuaStatePointer, what: number, activation: number): number;
  luaL_loadbuffer(
    state: LuaStatePointer,
    address: number,
    length: number,
    chunkName: number,
  ): number;
  luaL_where(state: LuaStatePointer, level: number): void;
  readonly luaopen_base: CallableFunction;
  readonly luaopen_table: CallableFunction;
  readonly luaopen_string: CallableFunction;
  readonly luaopen_math: CallableFunction;
}

/** The results of `lua_type`. */
export const luaType = {
  none: -1,
  nil: 0,
  boolean: 1,
  lightUserData: 2,
  number: 3,
  string: 4,
  table: 5,
  function: 6,
  userData: 7,
  thread: 8,
} as const;

/** Names of types in Lua's messages, by the result of `lua_type`. */
export const typeNames = [
  'nil',
  'boolean',
  'userdata',
  'number',
  'string',
  'table',
  'function',
  'userdata',
  'thread',
];

/** Pseudo-indexes of `lua.h`. */
export const registryIndex = -10000;
export const globalsIndex = -10002;

/** What `lua_gc` does. */
export const garbage = {
  stop: 0,
  restart: 1,
  collect: 2,
  count: 3,
  countRest: 4,
  step: 5,
} as const;

/** The mask of `lua_sethook` for a hook after a count of instructions. */
export const countMask = 8;
