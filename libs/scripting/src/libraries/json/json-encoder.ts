import { luaType, typeNames } from '../../lua/lua-api.ts';
import type { LuaStatePointer } from '../../lua/lua-api.ts';
import type { LuaContext } from '../../vm/lua-context.ts';
import { badArgument } from '../library-arguments.ts';
import { formatFloat } from '../string-format.ts';
import { depthCeiling } from './json-settings.ts';
import type { JsonSettings } from './json-settings.ts';

const escapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '/': '\\/',
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\f': '\\f',
  '\r': '\\r',
};

/** Work for each value beside its text. */
const unitsPerWrite = 80;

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
    const pieces: string[] = [];
    this.#write(state, pieces, 0);
    const text = pieces.join('');
    this.#context.charge(text.length / 4);
    machine.pushText(state, text);
    return 1;
  }

  /** Writes the value at the top of the stack and leaves it there. */
  #write(state: LuaStatePointer, pieces: string[], depth: number): void {
    const { machine } = this.#context;
    const { api } = machine;
    this.#context.charge(unitsPerWrite);
    const type = api.lua_type(state, -1);
    switch (type) {
      case luaType.string:
        pieces.push(encodeText(machine.text(state, -1) as string));
        return;
      case luaType.number:
        pieces.push(this.#number(state, api.lua_tonumber(state, -1)));
        return;
      case luaType.boolean:
        pieces.push(api.lua_toboolean(state, -1) === 1 ? 'true' : 'false');
        return;
      case luaType.table:
        this.#writeTable(state, pieces, depth + 1);
        return;
      case luaType.nil:
        pieces.push('null');
        return;
      case luaType.lightUserData:
        if (api.lua_topointer(state, -1) === 0) {
          pieces.push('null');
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
    return formatFloat(value, { flags: '', width: 0, precision, conversion: 'g' });
  }

  #writeTable(state: LuaStatePointer, pieces: string[], depth: number): void {
    const { api } = this.#context.machine;
    const isTooDeep = depth > Math.min(this.#settings.encodeDepth, depthCeiling);
    if (isTooDeep || api.lua_checkstack(state, 3) === 0) {
      this.#fail(state, `Cannot serialise, excessive nesting (${depth})`);
    }
    const length = this.#arrayLength(state);
    if (length > 0) {
      pieces.push('[');
      for (let i = 1; i <= length; i++) {
        if (i > 1) pieces.push(',');
        api.lua_rawgeti(state, -1, i);
        this.#write(state, pieces, depth);
        api.lua_settop(state, -2);
      }
      pieces.push(']');
    } else this.#writeObject(state, pieces, depth);
  }

  #writeObject(state: LuaStatePointer, pieces: string[], depth: number): void {
    const { machine } = this.#context;
    const { api } = machine;
    pieces.push('{');
    let isFirst = true;
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      if (!isFirst) pieces.push(',');
      isFirst = false;
      const type = api.lua_type(state, -2);
      if (type === luaType.number) {
        pieces.push('"', this.#number(state, api.lua_tonumber(state, -2)), '":');
      } else if (type === luaType.string) {
        pieces.push(encodeText(machine.text(state, -2) as string), ':');
      } else {
        const found = typeNames[type];
        this.#fail(state, `Cannot serialise ${found}: table key must be a number or string`);
      }
      this.#write(state, pieces, depth);
      api.lua_settop(state, -2);
    }
    pieces.push('}');
  }

  /** The length of the table as an array; 0 if it is an object. */
  #arrayLength(state: LuaStatePointer): number {
    const { api } = this.#context.machine;
    let [largest, count] = [0, 0];
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      api.lua_settop(state, -2);
      const key = api.lua_type(state, -1) === luaType.number ? api.lua_tonumber(state, -1) : 0;
      if (key < 1 || !Number.isInteger(key)) {
        api.lua_settop(state, -2);
        return 0;
      }
      largest = Math.max(largest, key);
      count++;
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

function encodeText(text: string): string {
  let isPlain = true;
  for (let i = 0; i < text.length && isPlain; i++) {
    const code = text.charCodeAt(i);
    isPlain = code >= 32 && code !== 34 && code !== 47 && code !== 92 && code !== 127;
  }
  if (isPlain) return `"${text}"`;
  return `"${Array.from(text, (one) => {
    const known = escapes[one];
    const code = one.charCodeAt(0);
    if (known !== undefined) return known;
    return code < 32 || code === 127 ? `\\u${code.toString(16).padStart(4, '0')}` : one;
  }).join('')}"`;
}
