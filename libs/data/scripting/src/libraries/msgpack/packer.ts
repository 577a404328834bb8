import { luaType } from '../../lua/lua-api.ts';
import type { LuaStatePointer } from '../../lua/lua-api.ts';
import { oneNan } from '../../lua/one-nan.ts';
import type { LuaContext } from '../../runtime/lua-context.ts';
import { TextBuilder } from '../text-builder.ts';

/** Deeper tables become nil, as in Redis. */
const nestingMax = 16;
/** Work for each value beside its text. */
const unitsPerWrite = 25;

const packedNan = `\xcb${oneNan(8).reverse().toString('latin1')}`;

/** One call of `cmsgpack.pack`. */
export class Packer {
  readonly result: TextBuilder;
  readonly #context: LuaContext;
  readonly #state: LuaStatePointer;

  constructor(context: LuaContext, state: LuaStatePointer) {
    this.result = new TextBuilder(context, state);
    this.#context = context;
    this.#state = state;
  }

  /** Packs the value at the top of the stack and pops it. */
  pack(level: number): void {
    const state = this.#state;
    const { machine } = this.#context;
    const { api } = machine;
    this.#context.charge(unitsPerWrite);
    const type = api.lua_type(state, -1);
    if (type === luaType.string) this.#packText(machine.text(state, -1) as string);
    else if (type === luaType.boolean)
      this.result.add(api.lua_toboolean(state, -1) === 1 ? '\xc3' : '\xc2');
    else if (type === luaType.number) this.#packNumber(api.lua_tonumber(state, -1));
    else if (type === luaType.table && level < nestingMax) this.#packTable(level);
    else this.result.add('\xc0');
    api.lua_settop(state, -2);
  }

  #packNumber(value: number): void {
    const { followsFourthRevision, followsSixthRevision } = this.#context;
    if (Number.isNaN(value) && followsFourthRevision) this.result.add(packedNan);
    else if (value === -(2 ** 63) && followsSixthRevision) this.result.add(packedSigned(value));
    else this.result.add(packedNumber(value));
  }

  #packTable(level: number): void {
    const state = this.#state;
    const { api } = this.#context.machine;
    api.lua_checkstack(state, 4);
    let largest = 0;
    let count = 0;
    let isArray = true;
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      api.lua_settop(state, -2);
      const key = api.lua_type(state, -1) === luaType.number ? api.lua_tonumber(state, -1) : 0;
      if (key <= 0 || !Number.isInteger(key)) isArray = false;
      else largest = Math.max(largest, key);
      count++;
    }
    this.#context.charge(count);
    if (isArray && largest === count) {
      this.result.add(packedLength(count, 0x90, 15, [0, 0xdc, 0xdd]));
      for (let i = 1; i <= count; i++) {
        api.lua_rawgeti(state, -1, i);
        this.pack(level + 1);
      }
      return;
    }
    this.result.add(packedLength(count, 0x80, 15, [0, 0xde, 0xdf]));
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      api.lua_pushvalue(state, -2);
      this.pack(level + 1);
      this.pack(level + 1);
    }
  }

  #packText(text: string): void {
    this.result.add(packedLength(text.length, 0xa0, 31, [0xd9, 0xda, 0xdb]));
    this.result.add(text);
  }
}

/** A tag, and room for the largest number. */
const scratch = Buffer.alloc(9);

/** A tag, followed by the bytes in `scratch` up to `end`. */
function tagged(tag: number, end: number): string {
  let text = String.fromCharCode(tag);
  for (let at = 1; at < end; at++) text += String.fromCharCode(scratch[at] as number);
  return text;
}

/** A length: in the tag itself up to `shortMax`, else after the tag for 1, 2 or 4 bytes. */
function packedLength(
  length: number,
  shortTag: number,
  shortMax: number,
  [tag8, tag16, tag32]: readonly [number, number, number],
): string {
  if (length <= shortMax) return String.fromCharCode(shortTag | length);
  if (tag8 !== 0 && length < 2 ** 8) return String.fromCharCode(tag8, length);
  if (length < 2 ** 16) return tagged(tag16, scratch.writeUInt16BE(length, 1));
  return tagged(tag32, scratch.writeUInt32BE(length, 1));
}

function packedNumber(value: number): string {
  if (!Number.isInteger(value) || Math.abs(value) >= 2 ** 63) {
    return Math.fround(value) === value
      ? tagged(0xca, scratch.writeFloatBE(value, 1))
      : tagged(0xcb, scratch.writeDoubleBE(value, 1));
  }
  if (value >= -32 && value < 128) return String.fromCharCode(value & 0xff);
  return value >= 0 ? packedUnsigned(value) : packedSigned(value);
}

function packedUnsigned(value: number): string {
  const size = value < 2 ** 8 ? 0 : value < 2 ** 16 ? 1 : value < 2 ** 32 ? 2 : 3;
  if (size === 3) return tagged(0xcf, scratch.writeBigUInt64BE(BigInt(value), 1));
  return tagged(0xcc + size, scratch.writeUIntBE(value, 1, 2 ** size));
}

function packedSigned(value: number): string {
  const size = value >= -(2 ** 7) ? 0 : value >= -(2 ** 15) ? 1 : value >= -(2 ** 31) ? 2 : 3;
  if (size === 3) return tagged(0xd3, scratch.writeBigInt64BE(BigInt(value), 1));
  return tagged(0xd0 + size, scratch.writeIntBE(value, 1, 2 ** size));
}
