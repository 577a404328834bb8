import { garbage, luaType, typeNames } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import { readOnlyError } from '../lua/read-only-tables.ts';
import type { HostFunction } from '../wasm/host-functions.ts';
import type { LuaContext } from '../vm/lua-context.ts';
import { cString, requireTable } from './library-arguments.ts';

/** Passes all results of a call on. */
const allResults = -1;
/** Bytes that the garbage collector visits for one unit. */
const heapBytesPerUnit = 16;
/** `setpause` and `setstepmul` of Lua, in percent. */
const defaultPace = 200;
const spaces = /^[ \t\n\v\f\r]+|[ \t\n\v\f\r]+$/g;

/** Global functions of Lua that Redis changes, or that need 64-bit integers. */
export function baseFunctions(context: LuaContext): Readonly<Record<string, HostFunction>> {
  const fail = (state: LuaStatePointer, text: string): never => context.machine.raise(state, text);

  return {
    /** Returns the text of an error instead of its table, as Redis does. */
    pcall(state) {
      const { machine } = context;
      const { api } = machine;
      if (api.lua_gettop(state) === 0) api.lua_pushnil(state);
      const status = api.lua_pcall(state, api.lua_gettop(state) - 1, allResults, 0);
      if (status !== 0 && api.lua_type(state, -1) === luaType.table) {
        machine.getField(state, -1, 'err');
        if (machine.isString(state, -1)) api.lua_replace(state, -2);
        else api.lua_settop(state, -2);
      }
      api.lua_pushboolean(state, Number(status === 0));
      api.lua_insert(state, 1);
      return api.lua_gettop(state);
    },

    /** The pace of the collector is fixed, because it decides what an allocation costs. */
    collectgarbage(state) {
      const { machine } = context;
      const { api } = machine;
      const option = api.lua_type(state, 1) > luaType.nil ? machine.text(state, 1) : 'collect';
      let result = 0;
      switch (option) {
        case 'count':
          result =
            api.lua_gc(state, garbage.count, 0) + api.lua_gc(state, garbage.countRest, 0) / 1024;
          break;
        case 'collect':
          context.charge(machine.heapBytes / heapBytesPerUnit);
          api.lua_gc(state, garbage.collect, 0);
          break;
        case 'step':
          context.charge(machine.heapBytes / heapBytesPerUnit);
          result = api.lua_gc(state, garbage.step, api.lua_tonumber(state, 2));
          break;
        case 'stop':
        case 'restart':
          api.lua_gc(state, garbage[option], 0);
          break;
        case 'setpause':
        case 'setstepmul':
          result = defaultPace;
          break;
        default:
          fail(state, `bad argument #1 to 'collectgarbage' (invalid option '${option ?? ''}')`);
      }
      if (option === 'step') api.lua_pushboolean(state, result);
      else api.lua_pushnumber(state, result);
      return 1;
    },

    setmetatable(state) {
      const { machine } = context;
      const { api } = machine;
      requireTable(context, state, 1, 'setmetatable');
      const type = api.lua_type(state, 2);
      if (type !== luaType.nil && type !== luaType.table) {
        fail(state, "bad argument #2 to 'setmetatable' (nil or table expected)");
      }
      if (machine.isReadOnly(state, 1)) machine.raiseWithoutPlace(state, readOnlyError);
      if (api.lua_getmetatable(state, 1) !== 0) {
        machine.getField(state, -1, '__metatable');
        if (api.lua_type(state, -1) !== luaType.nil) {
          fail(state, 'cannot change a protected metatable');
        }
      }
      api.lua_settop(state, 2);
      api.lua_setmetatable(state, 1);
      return 1;
    },

    tonumber(state) {
      const { machine } = context;
      const { api } = machine;
      const type = api.lua_type(state, 1);
      const hasBase = api.lua_type(state, 2) > luaType.nil;
      const base = hasBase ? Math.trunc(api.lua_tonumber(state, 2)) : 10;
      if (base === 10) {
        if (type === luaType.none) fail(state, "bad argument #1 to 'tonumber' (value expected)");
        const isNumber = api.lua_isnumber(state, 1) !== 0;
        // C's `strtod` reads a 0 here; Redis's does not.
        const isPrefix =
          type === luaType.string && /^\s*[-+]?0x\s*$/i.test(machine.text(state, 1) ?? '');
        if (isNumber && !isPrefix) {
          api.lua_pushnumber(state, api.lua_tonumber(state, 1));
        } else api.lua_pushnil(state);
        return 1;
      }
      const text = machine.text(state, 1);
      if (text === null) {
        const found = typeNames[type] ?? 'no value';
        fail(state, `bad argument #1 to 'tonumber' (string expected, got ${found})`);
      }
      if (!(base >= 2 && base <= 36)) {
        fail(state, "bad argument #2 to 'tonumber' (base out of range)");
      }
      const value = parseInBase(cString(text as string), base);
      if (value === null) api.lua_pushnil(state);
      else api.lua_pushnumber(state, value);
      return 1;
    },

    /** Accepts source code only: compiled code could break out of Lua. */
    loadstring(state) {
      const { machine } = context;
      const { api } = machine;
      const source = machine.text(state, 1);
      if (source === null) {
        fail(state, "bad argument #1 to 'loadstring' (string expected, got no value)");
      }
      const name = machine.text(state, 2) ?? (source as string);
      return loadText(context, state, source as string, name, api);
    },

    load(state) {
      const { machine } = context;
      const { api } = machine;
      if (api.lua_type(state, 1) !== luaType.function) {
        fail(state, "bad argument #1 to 'load' (function expected)");
      }
      const name = machine.text(state, 2) ?? '=(load)';
      const pieces: string[] = [];
      for (;;) {
        api.lua_pushvalue(state, 1);
        api.lua_call(state, 0, 1);
        const type = api.lua_type(state, -1);
        const piece = type === luaType.nil ? '' : machine.text(state, -1);
        if (piece === null)
          machine.raiseWithoutPlace(state, 'reader function must return a string');
        if (piece === '') break;
        pieces.push(piece as string);
        api.lua_settop(state, -2);
      }
      return loadText(context, state, pieces.join(''), name, api);
    },
  };
}

function loadText(
  context: LuaContext,
  state: LuaStatePointer,
  source: string,
  name: string,
  api: LuaContext['machine']['api'],
): number {
  const { machine } = context;
  context.charge(source.length);
  if (source.startsWith('\x1b')) {
    api.lua_pushnil(state);
    machine.pushText(state, `${chunkId(name)}:1: unexpected symbol near 'char(27)'`);
    return 2;
  }
  if (compileChunk(context, state, source, name) === 0) return 1;
  api.lua_pushnil(state);
  api.lua_insert(state, -2);
  return 2;
}

/** Compiles a chunk and pushes it as a function, or the error message. Returns 0 on success. */
export function compileChunk(
  { machine }: LuaContext,
  state: LuaStatePointer,
  source: string,
  name: string,
): number {
  const { api } = machine;
  machine.pushText(state, source);
  const address = machine.addressOf(state, -1);
  const length = machine.lengthOfLast;
  const chunkName = machine.scratchText(name.slice(0, 1000));
  const status = api.luaL_loadbuffer(state, address, length, chunkName);
  api.lua_remove(state, -2);
  return status;
}

/** How Lua names a chunk in messages. */
function chunkId(name: string): string {
  if (name.startsWith('=') || name.startsWith('@')) return name.slice(1, 60);
  const [line = ''] = name.split(/[\r\n]/);
  const isCut = line.length < name.length || line.length > 45;
  return `[string "${line.slice(0, 45)}${isCut ? '...' : ''}"]`;
}

/** As C's `strtoul` with 64 bits: null if anything follows the number. */
function parseInBase(text: string, base: number): number | null {
  let rest = text.replace(spaces, '').toLowerCase();
  const isNegative = rest.startsWith('-');
  if (isNegative || rest.startsWith('+')) rest = rest.slice(1);
  if (base === 16 && /^0x[0-9a-f]/.test(rest)) rest = rest.slice(2);
  if (rest === '') return null;
  let value = 0n;
  for (const character of rest) {
    const digit = Number.parseInt(character, 36);
    if (!(digit < base)) return null;
    value = value * BigInt(base) + BigInt(digit);
  }
  const largest = 2n ** 64n - 1n;
  if (value > largest) return Number(largest);
  return Number(isNegative ? BigInt.asUintN(64, -value) : value);
}
