import { luaType } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaMachine } from '../lua/lua-machine.ts';

/** The layout of `lua_Debug` in 32-bit memory. */
const activationBytes = 104;
const whatAt = 12;
const sourceAt = 16;
const lineAt = 20;

/** An error or a status is one line of a reply. A longer one is cut. */
const lineBytesMax = 1024 * 1024;

export function lineOf(text: string): string {
  return text.length > lineBytesMax ? `${text.slice(0, lineBytesMax)}...` : text;
}

/** An error that a script did not catch. */
export interface ScriptError {
  /** The whole error line: code and text. */
  readonly message: string;
  /** The chunk and the line where it was raised; null if unknown. */
  readonly place: string | null;
}

/** Where the function at a level of the call stack is; null if there is none, or if it is C's. */
export function placeOf(machine: LuaMachine, state: LuaStatePointer, level: number): string | null {
  const { api } = machine;
  const activation = api.lua_newuserdata(state, activationBytes);
  let place: string | null = null;
  if (api.lua_getstack(state, level, activation) !== 0) {
    api.lua_getinfo(state, machine.scratchText('Sl'), activation);
    const isNative = machine.memory.cString(machine.wordAt(activation + whatAt)) === 'C';
    const source = machine.memory.cString(machine.wordAt(activation + sourceAt));
    if (!isNative) place = `${source}:${machine.wordAt(activation + lineAt)}`;
  }
  api.lua_settop(state, -2);
  return place;
}

/**
 * Runs where an error is raised, as the error handler of a script. It turns the error into a table
 * with its message and its place.
 */
export function describeError(machine: LuaMachine, state: LuaStatePointer): number {
  const { api } = machine;
  // `table.sort` takes two levels: our function and Lua's own.
  const place =
    placeOf(machine, state, 1) ?? placeOf(machine, state, 2) ?? placeOf(machine, state, 3);
  const message = messageOf(machine, state, 1);
  api.lua_createtable(state, 0, 2);
  if (message !== null) {
    machine.pushText(state, message);
    machine.setField(state, 'err');
  }
  if (place !== null) {
    machine.pushText(state, place);
    machine.setField(state, 'place');
  }
  return 1;
}

/** Reads the table that {@link describeError} made, or an error that had no handler. */
export function readError(machine: LuaMachine, state: LuaStatePointer): ScriptError {
  const { api } = machine;
  if (api.lua_type(state, -1) !== luaType.table) {
    return { message: messageOf(machine, state, -1) ?? 'ERR unknown error', place: null };
  }
  machine.getField(state, -1, 'err');
  machine.getField(state, -2, 'place');
  return {
    message: machine.text(state, -2) ?? 'ERR unknown error',
    place: machine.text(state, -1),
  };
}

function messageOf(machine: LuaMachine, state: LuaStatePointer, index: number): string | null {
  const { api } = machine;
  const type = api.lua_type(state, index);
  if (type === luaType.table) {
    machine.getField(state, index, 'err');
    const message = machine.isString(state, -1) ? machine.text(state, -1) : null;
    api.lua_settop(state, -2);
    return message;
  }
  if (type === luaType.nil || type === luaType.none) return 'ERR nil';
  if (type === luaType.boolean) return `ERR ${api.lua_toboolean(state, index) === 1}`;
  const text = machine.text(state, index);
  return text === null ? 'ERR unknown error' : `ERR ${text}`;
}
