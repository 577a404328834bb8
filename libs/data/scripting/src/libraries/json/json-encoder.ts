import { luaType, typeNames } from '../../lua/lua-api.ts';
import type { LuaStatePointer } from '../../lua/lua-api.ts';
import type { LuaContext } from '../../runtime/lua-context.ts';
import { badArgument, refuse } from '../library-arguments.ts';
import { formatFloat, unitsOfFloat } from '../string/string-format.ts';
import { escapesOf, TextBuilder } from '../text-builder.ts';
import { depthCeiling, isMarkedArray } from './json-settings.ts';
import type { JsonSettings } from './json-settings.ts';

const shortEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '/': '\\/',
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\f': '\\f',
  '\r': '\\r',
};

const escapes = escapesOf((character, code) => {
  const isControl = code < 32 || code === 127;
  const long = isControl ? `\\u${code.toString(16).padStart(4, '0')}` : undefined;
  return shortEscapes[character] ?? long;
});

/** Work for each value beside its text, in the first revision and later. */
const firstUnitsPerWrite = 80;
const unitsPerWrite = 25;

/** One call of `cjson.encode`. */
export class JsonEncoder {
  readonly #context: LuaContext;
  readonly #settings: Readonly<JsonSettings>;

  constructor(context: LuaContext, settings: Readonly<JsonSettings>) {
    this.#context = context;
    this.#settings = settings;
  }

  encode(state: LuaStatePointer): number {
    const { machine } = this.#context;
    if (machine.api.lua_gettop(state) !== 1) {
      badArgument(this.#context, state, 1, 'encode', 'expected 1 argument');
    }
    const result = new TextBuilder(this.#context, state);
    this.#write(state, result, 0);
    this.#context.charge(result.length / 4);
    result.push();
    return 1;
  }

  /** Writes the value at the top of the stack and leaves it there. */
  #write(state: LuaStatePointer, result: TextBuilder, depth: number): void {
    const { machine } = this.#context;
    const { api } = machine;
    this.#context.charge(this.#context.isFirstRevision ? firstUnitsPerWrite : unitsPerWrite);
    const type = api.lua_type(state, -1);
    switch (type) {
      case luaType.string:
        addText(result, machine.text(state, -1) as string);
        return;
      case luaType.number:
        result.add(this.#number(state, api.lua_tonumber(state, -1)));
        return;
      case luaType.boolean:
        result.add(api.lua_toboolean(state, -1) === 1 ? 'true' : 'false');
        return;
      case luaType.table:
        this.#writeTable(state, result, depth + 1);
        return;
      case luaType.nil:
        result.add('null');
        return;
      case luaType.lightUserData:
        if (api.lua_topointer(state, -1) === 0) {
          result.add('null');
          return;
        }
    }
    this.#fail(state, `Cannot serialise ${typeNames[type]}: type not supported`);
  }

  #number(state: LuaStatePointer, value: number): string {
    const settings = this.#settings;
    if (!Number.isFinite(value) && settings.encodesInvalidNumbers !== true) {
      if (settings.encodesInvalidNumbers === 'null') return 'null';
      this.#fail(state, 'Cannot serialise number: must not be NaN or Inf');
    }
    const precision = settings.numberPrecision;
    // Only the first revision accepts NaN as a precision.
    if (Number.isNaN(precision)) refuse(this.#context, state, 'the precision is not a number');
    if (Number.isInteger(value) && value > 0 && value < 10 ** precision) return String(value);
    this.#context.surcharge(unitsOfFloat(value, precision));
    if (Object.is(value, 0)) return '0';
    const directive = { flags: '', width: 0, precision, conversion: 'g' };
    return formatFloat(value, directive, this.#context.followsSixthRevision);
  }

  #writeTable(state: LuaStatePointer, result: TextBuilder, depth: number): void {
    const { api } = this.#context.machine;
    const isTooDeep =
      depth > this.#settings.encodeDepth ||
      depth > depthCeiling(this.#context.machine.nativeCalls(state));
    if (isTooDeep || api.lua_checkstack(state, 3) === 0) {
      this.#fail(state, `Cannot serialise, excessive nesting (${depth})`);
    }
    const isMarked = isMarkedArray(this.#context, state);
    const length = isMarked ? api.lua_objlen(state, -1) : this.#arrayLength(state);
    if (isMarked || length > 0) {
      result.add('[');
      for (let i = 1; i <= length; i++) {
        if (i > 1) result.add(',');
        api.lua_rawgeti(state, -1, i);
        this.#write(state, result, depth);
        api.lua_settop(state, -2);
      }
      result.add(']');
    } else this.#writeObject(state, result, depth);
  }

  #writeObject(state: LuaStatePointer, result: TextBuilder, depth: number): void {
    const { machine } = this.#context;
    const { api } = machine;
    result.add('{');
    let isFirst = true;
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      if (!isFirst) result.add(',');
      isFirst = false;
      const type = api.lua_type(state, -2);
      if (type === luaType.number) {
        result.add(`"${this.#number(state, api.lua_tonumber(state, -2))}":`);
      } else if (type === luaType.string) {
        addText(result, machine.text(state, -2) as string);
        result.add(':');
      } else {
        const found = typeNames[type];
        this.#fail(state, `Cannot serialise ${found}: table key must be a number or string`);
      }
      this.#write(state, result, depth);
      api.lua_settop(state, -2);
    }
    result.add('}');
  }

  /** The length of the table as an array; 0 if it is an object. */
  #arrayLength(state: LuaStatePointer): number {
    const { api } = this.#context.machine;
    // Redis counts the elements of an array in an `int`.
    const indexMax = this.#context.followsSixthRevision ? 2 ** 31 - 1 : Infinity;
    let largest = 0;
    let count = 0;
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      api.lua_settop(state, -2);
      const key = api.lua_type(state, -1) === luaType.number ? api.lua_tonumber(state, -1) : 0;
      if (key < 1 || key > indexMax || !Number.isInteger(key)) {
        api.lua_settop(state, -2);
        return 0;
      }
      largest = Math.max(largest, key);
      count++;
      this.#context.surcharge(2);
    }
    const { sparseRatio, sparseSafe, convertsSparse } = this.#settings;
    if (sparseRatio > 0 && largest > count * sparseRatio && largest > sparseSafe) {
      if (!convertsSparse) this.#fail(state, 'Cannot serialise table: excessively sparse array');
      return 0;
    }
    this.#context.charge(largest);
    return largest;
  }

  #fail(state: LuaStatePointer, text: string): never {
    return this.#context.machine.raise(state, text);
  }
}

function addText(result: TextBuilder, text: string): void {
  result.add('"');
  result.addEscaped(text, escapes);
  result.add('"');
}
