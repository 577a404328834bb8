import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaContext } from './lua-context.ts';
import type { ScriptReply } from './script-host.ts';

/** Work for each value of a reply. */
const unitsPerValue = 30;

/** An aggregate whose elements are still to come. */
interface OpenTable {
  readonly kind: 'array' | 'map' | 'set';
  /** Elements left; two for each entry of a map. */
  left: number;
  /** The position of the next element of an array. */
  next: number;
}

/**
 * Turns a command's reply into a Lua value at the top of the stack, without a detour through RESP.
 * The conversions are those of Redis ("Redis to Lua type conversion").
 */
export class LuaReply implements ScriptReply {
  protocol: 2 | 3 = 2;
  errorLine: string | null = null;
  readonly #context: LuaContext;
  #state: LuaStatePointer = 0;
  #open: OpenTable[] = [];

  constructor(context: LuaContext) {
    this.#context = context;
  }

  start(state: LuaStatePointer, protocol: 2 | 3): void {
    this.#state = state;
    this.protocol = protocol;
    this.errorLine = null;
    if (this.#open.length > 0) this.#open = [];
  }

  charge(units: number): void {
    this.#context.charge(units);
  }

  ok(): void {
    this.simple('OK');
  }

  simple(text: string): void {
    this.#pushField('ok', text);
  }

  error(line: string): void {
    if (this.#open.length === 0) this.errorLine = line;
    this.#pushField('err', line);
  }

  integer(value: number | bigint): void {
    this.#context.machine.stack.pushNumber(this.#state, Number(value));
    this.#pushed();
  }

  bulk(value: string): void {
    this.#context.machine.pushText(this.#state, value);
    this.#pushed();
  }

  bulkBytes(source: DataView, from: number, to: number): void {
    this.#context.machine.pushBytes(this.#state, source, from, to - from);
    this.#pushed();
  }

  bulkOrNull(value: string | null | undefined): void {
    if (value === null || value === undefined) this.null();
    else this.bulk(value);
  }

  null(): void {
    const { api, stack } = this.#context.machine;
    if (this.protocol === 2) stack.pushBoolean(this.#state, false);
    else api.lua_pushnil(this.#state);
    this.#pushed();
  }

  nullArray(): void {
    this.null();
  }

  array(length: number): void {
    this.#begin('array', length, length);
  }

  map(entries: number): void {
    if (this.protocol === 2) this.#begin('array', 2 * entries, 2 * entries);
    else this.#begin('map', 2 * entries, entries);
  }

  set(length: number): void {
    if (this.protocol === 2) this.#begin('array', length, length);
    else this.#begin('set', length, length);
  }

  push(length: number): void {
    this.array(length);
  }

  double(text: string): void {
    if (this.protocol === 2) {
      this.bulk(text);
      return;
    }
    const { machine } = this.#context;
    const value = text === 'inf' ? Infinity : text === '-inf' ? -Infinity : Number(text);
    machine.api.lua_createtable(this.#state, 0, 1);
    machine.api.lua_pushnumber(this.#state, value);
    machine.setField(this.#state, 'double');
    this.#pushed();
  }

  boolean(value: boolean): void {
    if (this.protocol === 2) {
      this.integer(Number(value));
      return;
    }
    this.#context.machine.api.lua_pushboolean(this.#state, Number(value));
    this.#pushed();
  }

  bigNumber(decimal: string): void {
    if (this.protocol === 2) this.bulk(decimal);
    else this.#pushField('big_number', decimal);
  }

  verbatim(format: string, text: string): void {
    if (this.protocol === 2) {
      this.bulk(text);
      return;
    }
    const { machine } = this.#context;
    machine.api.lua_createtable(this.#state, 0, 1);
    machine.api.lua_createtable(this.#state, 0, 2);
    machine.pushText(this.#state, text);
    machine.setField(this.#state, 'string');
    machine.pushText(this.#state, format);
    machine.setField(this.#state, 'format');
    machine.setField(this.#state, 'verbatim_string');
    this.#pushed();
  }

  /** Pushes a table with one field. */
  #pushField(name: string, text: string): void {
    const { machine } = this.#context;
    machine.api.lua_createtable(this.#state, 0, 1);
    machine.pushText(this.#state, name);
    machine.pushText(this.#state, text);
    machine.api.lua_rawset(this.#state, -3);
    this.#pushed();
  }

  #begin(kind: OpenTable['kind'], left: number, entries: number): void {
    const { api } = this.#context.machine;
    const state = this.#state;
    api.lua_checkstack(state, 8);
    this.#context.charge(entries);
    if (kind === 'array') api.lua_createtable(state, entries, 0);
    else {
      api.lua_createtable(state, 0, 1);
      api.lua_createtable(state, 0, entries);
    }
    if (left === 0) this.#close(kind);
    else this.#open.push({ kind, left, next: 1 });
  }

  /** A value is complete at the top of the stack. Adds it to the innermost open table. */
  #pushed(): void {
    this.#context.charge(unitsPerValue);
    if (this.#open.length === 0) return;
    const table = this.#open.at(-1) as OpenTable;
    const { api } = this.#context.machine;
    const state = this.#state;
    table.left--;
    if (table.kind === 'array') api.lua_rawseti(state, -2, table.next++);
    else if (table.kind === 'set') {
      api.lua_pushboolean(state, 1);
      api.lua_rawset(state, -3);
    } else if (table.left % 2 === 0) api.lua_rawset(state, -3);
    if (table.left > 0) return;
    this.#open.pop();
    this.#close(table.kind);
  }

  #close(kind: OpenTable['kind']): void {
    if (kind !== 'array') this.#context.machine.setField(this.#state, kind);
    this.#pushed();
  }
}
