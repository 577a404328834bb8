import { luaType, typeNames } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaContext } from '../vm/lua-context.ts';

/** Raises `bad argument #n to 'name' (...)`, as Lua's own libraries do. */
export function badArgument(
  { machine }: LuaContext,
  state: LuaStatePointer,
  index: number,
  name: string,
  reason: string,
): never {
  return machine.raise(state, `bad argument #${index} to '${name}' (${reason})`);
}

function badType(
  context: LuaContext,
  state: LuaStatePointer,
  index: number,
  name: string,
  expected: string,
): never {
  const found = typeNames[context.machine.api.lua_type(state, index)] ?? 'no value';
  return badArgument(context, state, index, name, `${expected} expected, got ${found}`);
}

export function numberArgument(
  context: LuaContext,
  state: LuaStatePointer,
  index: number,
  name: string,
): number {
  const { api } = context.machine;
  if (api.lua_isnumber(state, index) === 0) badType(context, state, index, name, 'number');
  return api.lua_tonumber(state, index);
}

export function textArgument(
  context: LuaContext,
  state: LuaStatePointer,
  index: number,
  name: string,
): string {
  return context.machine.text(state, index) ?? badType(context, state, index, name, 'string');
}

export function requireTable(
  context: LuaContext,
  state: LuaStatePointer,
  index: number,
  name: string,
): void {
  const type = context.machine.api.lua_type(state, index);
  if (type !== luaType.table) badType(context, state, index, name, 'table');
}

/** A text as C reads it: up to its first zero byte. */
export function cString(text: string): string {
  const end = text.indexOf('\0');
  return end === -1 ? text : text.slice(0, end);
}
