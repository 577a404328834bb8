import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaMachine } from '../lua/lua-machine.ts';
import type { HostFunction } from '../wasm/host-functions.ts';

/** What host functions need. `machine` exists before the first of them is called. */
export interface LuaContext {
  readonly machine: LuaMachine;
  /** The protocol that the script chose with `redis.setresp`. */
  protocol: 2 | 3;
  /** Charges a script for work that one of its instructions causes. */
  charge(units: number): void;
  /** Like `charge`, for work that is free in the first revision. */
  surcharge(units: number): void;
  /** Whether the script runs by the rules of the first revision; see `ScriptCall.revision`. */
  readonly isFirstRevision: boolean;
  /** Whether the script runs by the rules of the third revision, which are those of Redis 8.8. */
  readonly followsRedis8: boolean;
  /** Whether the script runs by the rules of the fourth revision, in which all NaNs look alike. */
  readonly followsFourthRevision: boolean;
  /** Whether the script runs by the rules of the sixth revision, which converts numbers exactly. */
  readonly followsSixthRevision: boolean;
  /** The memory that Lua may use, in bytes. */
  readonly heapBytesMax: number;
  /** What library functions hold outside of Lua while they run code of the script, in bytes. */
  heldBytes: number;
}

type LuaConstant = string | number | boolean | null;

/** A global table with functions and constants. null stands for `cjson.null`. */
export interface LuaLibrary {
  readonly name: string;
  readonly functions: Readonly<Record<string, HostFunction>>;
  readonly constants?: Readonly<Record<string, LuaConstant>>;
  /** Functions that replace Lua's own, which they get as their first upvalue. */
  readonly wrapped?: Readonly<Record<string, HostFunction>>;
}

/** All functions of a library, to be made known to the machine. */
export function functionsOf({ functions, wrapped = {} }: LuaLibrary): HostFunction[] {
  return [...Object.values(functions), ...Object.values(wrapped)];
}

/** Adds a library to the table at the top of the stack, or extends the one that is there. */
export function installLibrary(
  { machine }: LuaContext,
  state: LuaStatePointer,
  { name, functions, constants = {}, wrapped = {} }: LuaLibrary,
): void {
  const { api } = machine;
  machine.getField(state, -1, name);
  const exists = api.lua_type(state, -1) > 0;
  if (!exists) {
    api.lua_settop(state, -2);
    api.lua_createtable(state, 0, 0);
  }
  for (const [field, host] of Object.entries(functions)) {
    machine.pushFunction(state, host);
    machine.setField(state, field);
  }
  for (const [field, host] of Object.entries(wrapped)) {
    machine.getField(state, -1, field);
    machine.pushFunction(state, host, 1);
    machine.setField(state, field);
  }
  for (const [field, value] of Object.entries(constants)) {
    if (typeof value === 'string') machine.pushText(state, value);
    else if (typeof value === 'number') api.lua_pushnumber(state, value);
    else if (value === null) api.lua_pushlightuserdata(state, 0);
    else api.lua_pushboolean(state, Number(value));
    machine.setField(state, field);
  }
  machine.setField(state, name);
}
