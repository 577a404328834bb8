import { formatDouble } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { toInt64 } from '../libraries/c-integers.ts';
import { luaType } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaContext } from '../runtime/lua-context.ts';
import { BudgetSpent } from '../runtime/work-budget.ts';
import { lineOf } from './script-error.ts';

/** Tables nested deeper than this are an error, as in Redis. */
const depthMax = 1000;

/** A table may hold one string or table many times, so Lua's memory does not limit a result. */
const resultBytesMax = 256 * 1024 * 1024;
const bytesPerValue = 32;
const unitsPerTable = 60;

/** Pays for a part of the result, before it is copied out of Lua. */
function hold(context: LuaContext, bytes: number): void {
  context.surcharge(bytes / 4);
  context.heldBytes += bytes;
  if (context.heldBytes > resultBytesMax) throw new BudgetSpent('the result is too large');
}

/**
 * Writes the value at the top of the stack as a reply, and pops it. The conversions are those of
 * Redis ("Lua to RESP type conversion").
 */
export function writeResult(
  context: LuaContext,
  state: LuaStatePointer,
  reply: ReplySink,
  depth = 0,
): void {
  const { machine } = context;
  const { api, stack } = machine;
  context.charge(1);
  hold(context, bytesPerValue);
  if (depth > depthMax || api.lua_checkstack(state, 4) === 0) {
    reply.error('ERR reached lua stack limit');
    api.lua_settop(state, -2);
    return;
  }
  switch (stack.lastType(state)) {
    case luaType.string:
      hold(context, stack.lastLength(state));
      stack.writeLast(state, reply);
      break;
    case luaType.number:
      reply.integer(toInt64(api.lua_tonumber(state, -1)));
      break;
    case luaType.boolean:
      writeBoolean(context, api.lua_toboolean(state, -1) === 1, reply);
      break;
    case luaType.table:
      context.surcharge(unitsPerTable);
      // Earlier revisions pay for the search of each special field, so they must not skip it.
      if (context.followsFourthRevision && !stack.lastMayHaveFields(state))
        writeArray(context, state, reply, depth);
      else writeTable(context, state, reply, depth);
      break;
    default:
      reply.null();
  }
  api.lua_settop(state, -2);
}

/** Booleans exist only for scripts that chose RESP3. */
function writeBoolean({ protocol }: LuaContext, value: boolean, reply: ReplySink): void {
  if (protocol === 3) reply.boolean(value);
  else if (value) reply.integer(1);
  else reply.null();
}

function writeTable(
  context: LuaContext,
  state: LuaStatePointer,
  reply: ReplySink,
  depth: number,
): void {
  const { machine } = context;
  const { api } = machine;
  /** Pushes a field and tells whether it has the type; else it is popped. */
  const has = (name: string, type: number): boolean => {
    machine.getField(state, -1, name);
    if (api.lua_type(state, -1) === type) return true;
    api.lua_settop(state, -2);
    return false;
  };
  const popText = (): string => {
    const text = lineOf(machine.text(state, -1) as string);
    hold(context, 4 * text.length);
    api.lua_settop(state, -2);
    return text;
  };
  if (has('err', luaType.string)) reply.error(popText());
  else if (has('ok', luaType.string)) reply.simple(popText().replace(/[\r\n]/g, ' '));
  else if (has('double', luaType.number)) {
    reply.double(formatDouble(api.lua_tonumber(state, -1)));
    api.lua_settop(state, -2);
  } else if (has('map', luaType.table)) writeEntries(context, state, reply, depth, 'map');
  else if (has('set', luaType.table)) writeEntries(context, state, reply, depth, 'set');
  else if (has('big_number', luaType.string)) {
    reply.bigNumber(popText().replace(/[\r\n]/g, ' '));
  } else if (has('verbatim_string', luaType.table)) {
    machine.getField(state, -1, 'format');
    machine.getField(state, -2, 'string');
    const format = machine.text(state, -2);
    const text = machine.text(state, -1);
    api.lua_settop(state, -4);
    hold(context, (format?.length ?? 0) + (text?.length ?? 0));
    // RESP3 counts on three characters. With fewer, the client would read into the next reply.
    const formatLengthMin = context.followsFourthRevision ? 3 : 0;
    if (format === null || text === null) reply.array(0);
    else reply.verbatim(format.slice(0, 3).padEnd(formatLengthMin), text);
  } else writeArray(context, state, reply, depth);
}

/** Elements from 1 on, up to the first nil. */
function writeArray(
  context: LuaContext,
  state: LuaStatePointer,
  reply: ReplySink,
  depth: number,
): void {
  const { api, stack } = context.machine;
  let length = stack.lastLeadingElements(state);
  for (;;) {
    api.lua_rawgeti(state, -1, length + 1);
    const isEnd = api.lua_type(state, -1) === luaType.nil;
    api.lua_settop(state, -2);
    if (isEnd) break;
    length++;
  }
  context.charge(length);
  reply.array(length);
  for (let i = 1; i <= length; i++) {
    api.lua_rawgeti(state, -1, i);
    writeResult(context, state, reply, depth + 1);
  }
}

/** The entries of the table at the top of the stack, which is popped. */
function writeEntries(
  context: LuaContext,
  state: LuaStatePointer,
  reply: ReplySink,
  depth: number,
  kind: 'map' | 'set',
): void {
  const { api } = context.machine;
  let count = 0;
  api.lua_pushnil(state);
  while (api.lua_next(state, -2) !== 0) {
    api.lua_settop(state, -2);
    count++;
  }
  context.charge(count);
  reply[kind](count);
  api.lua_pushnil(state);
  while (api.lua_next(state, -2) !== 0) {
    api.lua_pushvalue(state, -2);
    writeResult(context, state, reply, depth + 1);
    if (kind === 'map') writeResult(context, state, reply, depth + 1);
    else api.lua_settop(state, -2);
  }
  api.lua_settop(state, -2);
}
