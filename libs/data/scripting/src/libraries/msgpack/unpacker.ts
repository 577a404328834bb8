import { luaType } from '../../lua/lua-api.ts';
import type { LuaStatePointer } from '../../lua/lua-api.ts';
import type { LuaContext } from '../../runtime/lua-context.ts';
import { refuse } from '../library-arguments.ts';
import type { Subject } from '../library-arguments.ts';

/** Work for each value beside its text. */
const unitsPerRead = 25;
/** At this depth, Lua's stack is full in Redis. */
const depthMax = 4000;

interface NumberFormat {
  readonly size: number;
  readonly read: (data: DataView, at: number) => number;
}

/** The formats of numbers, from the tag 0xca on. A sum of two halves is rounded only once. */
const numberFormats: readonly NumberFormat[] = [
  { size: 4, read: (data, at) => data.getFloat32(at) },
  { size: 8, read: (data, at) => data.getFloat64(at) },
  { size: 1, read: (data, at) => data.getUint8(at) },
  { size: 2, read: (data, at) => data.getUint16(at) },
  { size: 4, read: (data, at) => data.getUint32(at) },
  { size: 8, read: (data, at) => data.getUint32(at) * 2 ** 32 + data.getUint32(at + 4) },
  { size: 1, read: (data, at) => data.getInt8(at) },
  { size: 2, read: (data, at) => data.getInt16(at) },
  { size: 4, read: (data, at) => data.getInt32(at) },
  { size: 8, read: (data, at) => data.getInt32(at) * 2 ** 32 + data.getUint32(at + 4) },
];

/** A table whose elements are still to come. */
interface OpenTable {
  readonly isMap: boolean;
  /** The number of values; two for each entry of a map. */
  readonly count: number;
  read: number;
}

/** Reads MessagePack from a string of Lua. It needs no recursion, so V8's stack sets no limit. */
export class Unpacker {
  /** The position of the next value. */
  at: number;
  readonly #context: LuaContext;
  readonly #state: LuaStatePointer;
  readonly #input: Subject;
  readonly #open: OpenTable[] = [];

  constructor(context: LuaContext, state: LuaStatePointer, input: Subject, at: number) {
    this.#context = context;
    this.#state = state;
    this.#input = input;
    this.at = at;
  }

  pushNext(): void {
    const open = this.#open;
    do {
      const depth = open.length;
      this.#read();
      let isComplete = open.length === depth;
      while (isComplete && open.length > 0) isComplete = this.#addToTable();
    } while (open.length > 0);
  }

  /** Adds the value at the top of the stack to the innermost table. Tells whether that is full. */
  #addToTable(): boolean {
    const { machine } = this.#context;
    const { api } = machine;
    const state = this.#state;
    const table = this.#open.at(-1) as OpenTable;
    table.read++;
    if (!table.isMap) api.lua_rawseti(state, -2, table.read);
    else if (table.read % 2 === 0) api.lua_rawset(state, -3);
    else if (api.lua_type(state, -1) === luaType.nil) machine.raise(state, 'table index is nil');
    if (table.read < table.count) return false;
    this.#open.pop();
    return true;
  }

  /** Pushes a value, or begins a table. */
  #read(): void {
    const { machine } = this.#context;
    const { api } = machine;
    const state = this.#state;
    this.#context.charge(unitsPerRead);
    const tag = this.#unsigned(1);
    if (tag < 0x80) api.lua_pushnumber(state, tag);
    else if (tag >= 0xe0) api.lua_pushnumber(state, tag - 256);
    else if (tag < 0xa0) this.#begin(tag < 0x90, tag & 15);
    else if (tag < 0xc0) this.#pushText(tag & 31);
    else if (tag === 0xc0) api.lua_pushnil(state);
    else if (tag === 0xc2 || tag === 0xc3) api.lua_pushboolean(state, tag & 1);
    else if (tag >= 0xc4 && tag <= 0xc6) this.#pushText(this.#unsigned(1 << (tag - 0xc4)));
    else if (tag >= 0xd9 && tag <= 0xdb) this.#pushText(this.#unsigned(1 << (tag - 0xd9)));
    else if (tag >= 0xdc) this.#begin(tag >= 0xde, this.#unsigned(2 << (tag & 1)));
    else {
      const { size, read } =
        numberFormats[tag - 0xca] ?? machine.raise(state, 'Bad data format in input.');
      api.lua_pushnumber(state, read(machine.memory.data, this.#take(size)));
    }
  }

  /** Returns the address of the next bytes. */
  #take(bytes: number): number {
    const { at } = this;
    if (at + bytes > this.#input.length) {
      this.#context.machine.raise(this.#state, 'Missing bytes in input.');
    }
    this.at += bytes;
    return this.#input.address + at;
  }

  #unsigned(size: number): number {
    const { data } = this.#context.machine.memory;
    const at = this.#take(size);
    if (size === 1) return data.getUint8(at);
    return size === 2 ? data.getUint16(at) : data.getUint32(at);
  }

  #pushText(length: number): void {
    this.#context.machine.pushSubstring(this.#state, this.#take(length), length);
  }

  #begin(isMap: boolean, length: number): void {
    const { machine } = this.#context;
    const state = this.#state;
    if (this.#open.length + 1 >= depthMax) {
      refuse(this.#context, state, 'stack overflow (in function mp_decode_to_lua_array)');
    }
    if (machine.api.lua_checkstack(state, 4) === 0) machine.raise(state, 'stack overflow');
    machine.api.lua_createtable(state, 0, 0);
    if (length > 0) this.#open.push({ isMap, count: isMap ? 2 * length : length, read: 0 });
  }
}
