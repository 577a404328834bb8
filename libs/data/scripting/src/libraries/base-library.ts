import { garbage, luaType, typeNames } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import { readOnlyError } from '../lua/read-only-tables.ts';
import type { LuaContext } from '../runtime/lua-context.ts';
import type { HostFunction } from '../wasm/host-functions.ts';
import { cString, intArgument, isGiven, requireTable, textArgument } from './library-arguments.ts';
import { TextBuilder } from './text-builder.ts';

const largest = 2n ** 64n - 1n;
/** A number with more digits exceeds 64 bits in every base. */
const digitsMax = 64;

const isSpace = (code: number): boolean => code === 32 || (code >= 9 && code <= 13);

/** The value of a digit or a letter; Infinity for anything else. */
function digitOf(code: number): number {
  if (code >= 48 && code <= 57) return code - 48;
  const lower = code | 32;
  return lower >= 97 && lower <= 122 ? lower - 87 : Infinity;
}

/** As C's `strtoul` with 64 bits, in linear time. Null unless only spaces follow the number. */
function parseInBase(text: string, base: number): number | null {
  let at = 0;
  let end = text.length;
  while (isSpace(text.charCodeAt(at))) at++;
  while (end > at && isSpace(text.charCodeAt(end - 1))) end--;
  const isNegative = text[at] === '-';
  if (isNegative || text[at] === '+') at++;
  if (base === 16 && /^0x[0-9a-f]/i.test(text.slice(at, at + 3))) at += 2;
  if (at >= end) return null;
  let small = 0;
  for (let i = at; i < end; i++) {
    const digit = digitOf(text.charCodeAt(i));
    if (digit >= base) return null;
    small = small * base + digit;
  }
  if (!isNegative && Number.isSafeInteger(small)) return small;
  while (text[at] === '0') at++;
  if (end - at > digitsMax) return Number(largest);
  let value = 0n;
  for (; at < end; at++) value = value * BigInt(base) + BigInt(digitOf(text.charCodeAt(at)));
  if (value > largest) return Number(largest);
  return Number(isNegative ? BigInt.asUintN(64, -value) : value);
}

/** Passes all results of a call on. */
const allResults = -1;
/** Bytes that the garbage collector visits for one unit. */
const heapBytesPerUnit = 16;
/** `setpause` and `setstepmul` of Lua, in percent. */
const defaultPace = 200;
/** Lua's messages show at most 60 bytes of a chunk's name. */
const chunkNameBytesMax = 1000;
const unitsPerPiece = 20;
const noSource = "bad argument #1 to 'loadstring' (string expected, got no value)";
/** The first byte of compiled code. */
export const compiledMark = 0x1b;

/** The syntax error for compiled code, which could break out of Lua. */
export const noCompiledCode = (name: string): string =>
  `${chunkId(name)}:1: unexpected symbol near 'char(27)'`;

/** Global functions of Lua that Redis changes, or that need 64-bit integers. */
export function baseFunctions(context: LuaContext): Readonly<Record<string, HostFunction>> {
  const fail = (state: LuaStatePointer, text: string): never => context.machine.raise(state, text);
  /** Later revisions pay for each round of the collector instead. */
  const chargeCollection = (): void => {
    if (context.isFirstRevision) context.charge(context.machine.heapBytes / heapBytesPerUnit);
  };
  /** The optional second argument. The first revision takes 0 for one that is no number. */
  const secondInt = (state: LuaStatePointer, name: string, fallback: number): number => {
    if (!isGiven(context, state, 2)) return fallback;
    if (!context.isFirstRevision) return intArgument(context, state, 2, name);
    return Math.trunc(context.machine.api.lua_tonumber(state, 2));
  };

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
          chargeCollection();
          api.lua_gc(state, garbage.collect, 0);
          break;
        case 'step':
          chargeCollection();
          result = api.lua_gc(state, garbage.step, secondInt(state, 'collectgarbage', 0));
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
      const base = secondInt(state, 'tonumber', 10);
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
      context.surcharge(2 * (text as string).length);
      const value = parseInBase(cString(text as string), base);
      if (value === null) api.lua_pushnil(state);
      else api.lua_pushnumber(state, value);
      return 1;
    },

    /** Accepts source code only: compiled code could break out of Lua. */
    loadstring(state) {
      const { machine } = context;
      const source = context.isFirstRevision
        ? (machine.text(state, 1) ?? fail(state, noSource))
        : textArgument(context, state, 1, 'loadstring');
      const name = machine.text(state, 2) ?? source;
      const text = new TextBuilder(context, state);
      text.add(source);
      return loadText(context, state, text, source.charCodeAt(0), name);
    },

    /**
     * Reads all pieces before it compiles. So no script runs, and no collection, while the parser
     * holds a name that the collector does not know (CVE-2025-49844).
     */
    load(state) {
      const { machine } = context;
      const { api } = machine;
      if (api.lua_type(state, 1) !== luaType.function) {
        fail(state, "bad argument #1 to 'load' (function expected)");
      }
      const name = machine.text(state, 2) ?? '=(load)';
      const source = new TextBuilder(context, state);
      let firstByte = 0;
      for (;;) {
        api.lua_pushvalue(state, 1);
        context.surcharge(unitsPerPiece);
        source.whileHeld(name.length, () => api.lua_call(state, 0, 1));
        const type = api.lua_type(state, -1);
        const piece = type === luaType.nil ? '' : machine.text(state, -1);
        if (piece === null)
          machine.raiseWithoutPlace(state, 'reader function must return a string');
        if (piece === '') break;
        if (source.length === 0) firstByte = (piece as string).charCodeAt(0);
        source.add(piece as string);
        api.lua_settop(state, -2);
      }
      return loadText(context, state, source, firstByte, name);
    },
  };
}

function loadText(
  context: LuaContext,
  state: LuaStatePointer,
  source: TextBuilder,
  firstByte: number,
  fullName: string,
): number {
  const { machine } = context;
  const { api } = machine;
  const name = fullName.slice(0, chunkNameBytesMax);
  context.charge(source.length);
  if (firstByte === compiledMark) {
    api.lua_pushnil(state);
    machine.pushText(state, noCompiledCode(name));
    return 2;
  }
  source.push();
  if (compileChunk(context, state, name) === 0) return 1;
  api.lua_pushnil(state);
  api.lua_insert(state, -2);
  return 2;
}

/**
 * Replaces the source at the top of the stack with its function, or with the error message. Returns
 * 0 on success.
 */
export function compileChunk(
  { machine }: LuaContext,
  state: LuaStatePointer,
  name: string,
): number {
  const { api } = machine;
  const address = machine.addressOf(state, -1);
  const length = machine.lengthOfLast;
  const chunkName = machine.scratchText(name);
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
