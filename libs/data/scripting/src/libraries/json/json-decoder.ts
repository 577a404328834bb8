import { parseDouble } from '@kiwi/datatypes';
import type { LuaStatePointer } from '../../lua/lua-api.ts';
import type { LuaContext } from '../../runtime/lua-context.ts';
import { badArgument, textArgument } from '../library-arguments.ts';
import { TextBuilder } from '../text-builder.ts';
import { depthCeiling, markArray } from './json-settings.ts';
import type { JsonSettings } from './json-settings.ts';

const unescapes: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  t: '\t',
  n: '\n',
  f: '\f',
  r: '\r',
};

/** The names of tokens in messages, by their first character. */
const tokenNames: Readonly<Record<string, string>> = {
  '{': 'T_OBJ_BEGIN',
  '}': 'T_OBJ_END',
  '[': 'T_ARR_BEGIN',
  ']': 'T_ARR_END',
  ':': 'T_COLON',
  ',': 'T_COMMA',
};

type Token =
  | { readonly kind: 'string'; readonly text: TextBuilder }
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'true' | 'false' | 'null' | 'end' | 'error'; readonly reason?: string }
  | { readonly kind: 'sign'; readonly sign: string };

/** The tokens of one character, by its code. */
const signs = Array.from({ length: 256 }, (_, code): Token | null => {
  const sign = String.fromCharCode(code);
  return sign in tokenNames ? { kind: 'sign', sign } : null;
});
const quote = 0x22;
const backslash = 0x5c;
const nine = 0x39;

/** Work for each value beside its text. */
const unitsPerRead = 40;
const unitsPerEscape = 4;
const unitsPerUnicodeEscape = 30;

const isSpace = (code: number): boolean => code === 32 || code === 10 || code === 13 || code === 9;
const shortInteger = /-?\d{1,15}(?![\w.])/y;

/** One call of `cjson.decode`. */
export class JsonDecoder {
  readonly #context: LuaContext;
  readonly #settings: Readonly<JsonSettings>;
  #state: LuaStatePointer = 0;
  #text = '';
  #at = 0;
  /** Where the last token began, for messages. */
  #tokenAt = 0;

  constructor(context: LuaContext, settings: Readonly<JsonSettings>) {
    this.#context = context;
    this.#settings = settings;
  }

  decode(state: LuaStatePointer): number {
    const { machine } = this.#context;
    if (machine.api.lua_gettop(state) !== 1) {
      badArgument(this.#context, state, 1, 'decode', 'expected 1 argument');
    }
    this.#state = state;
    this.#text = textArgument(this.#context, state, 1, 'decode');
    this.#context.charge(this.#text.length / 4);
    this.#context.surcharge(this.#text.length / 2);
    if (/^(?:\0|[^\0]\0)/.test(this.#text)) {
      this.#fail(state, 'JSON parser does not support UTF-16 or UTF-32');
    }
    this.#read(state, this.#token(), 0);
    const last = this.#token();
    if (last.kind !== 'end') this.#unexpected(state, 'the end', last);
    return 1;
  }

  #unexpected(state: LuaStatePointer, expected: string, token: Token): never {
    const found =
      token.kind === 'error'
        ? (token.reason as string)
        : token.kind === 'sign'
          ? (tokenNames[token.sign] as string)
          : token.kind === 'true' || token.kind === 'false'
            ? 'T_BOOLEAN'
            : `T_${token.kind.toUpperCase()}`;
    return this.#fail(
      state,
      `Expected ${expected} but found ${found} at character ${this.#tokenAt + 1}`,
    );
  }

  /** Pushes the value that begins with a token. */
  #read(state: LuaStatePointer, token: Token, depth: number): void {
    const { machine } = this.#context;
    const { api } = machine;
    this.#context.charge(unitsPerRead);
    if (token.kind === 'string') token.text.push();
    else if (token.kind === 'number') api.lua_pushnumber(state, token.value);
    else if (token.kind === 'true') api.lua_pushboolean(state, 1);
    else if (token.kind === 'false') api.lua_pushboolean(state, 0);
    else if (token.kind === 'null') api.lua_pushlightuserdata(state, 0);
    else if (token.kind === 'sign' && token.sign === '[') this.#readArray(state, depth + 1);
    else if (token.kind === 'sign' && token.sign === '{') this.#readObject(state, depth + 1);
    else this.#unexpected(state, 'value', token);
  }

  #descend(state: LuaStatePointer, depth: number): void {
    const { api } = this.#context.machine;
    const isTooDeep =
      depth > this.#settings.decodeDepth ||
      depth > depthCeiling(this.#context.machine.nativeCalls(state));
    if (!isTooDeep && api.lua_checkstack(state, this.#settings.marksArrays ? 4 : 3) !== 0) return;
    this.#fail(state, `Found too many nested data structures (${depth}) at character ${this.#at}`);
  }

  #readArray(state: LuaStatePointer, depth: number): void {
    const { api } = this.#context.machine;
    this.#descend(state, depth);
    api.lua_createtable(state, 0, 0);
    if (this.#settings.marksArrays) markArray(this.#context, state);
    let token = this.#token();
    if (token.kind === 'sign' && token.sign === ']') return;
    for (let i = 1; ; i++) {
      this.#read(state, token, depth);
      api.lua_rawseti(state, -2, i);
      token = this.#token();
      if (token.kind === 'sign' && token.sign === ']') return;
      if (token.kind !== 'sign' || token.sign !== ',') {
        this.#unexpected(state, 'comma or array end', token);
      }
      token = this.#token();
    }
  }

  #readObject(state: LuaStatePointer, depth: number): void {
    const { machine } = this.#context;
    this.#descend(state, depth);
    machine.api.lua_createtable(state, 0, 0);
    let token = this.#token();
    if (token.kind === 'sign' && token.sign === '}') return;
    for (;;) {
      if (token.kind !== 'string') this.#unexpected(state, 'object key string', token);
      token.text.push();
      token = this.#token();
      if (token.kind !== 'sign' || token.sign !== ':') this.#unexpected(state, 'colon', token);
      this.#read(state, this.#token(), depth);
      machine.api.lua_rawset(state, -3);
      token = this.#token();
      if (token.kind === 'sign' && token.sign === '}') return;
      if (token.kind !== 'sign' || token.sign !== ',') {
        this.#unexpected(state, 'comma or object end', token);
      }
      token = this.#token();
    }
  }

  #token(): Token {
    const text = this.#text;
    // V8 discards its optimized code after a read beyond the end.
    while (this.#at < text.length && isSpace(text.charCodeAt(this.#at))) this.#at++;
    this.#tokenAt = this.#at;
    if (this.#at >= text.length) return { kind: 'end' };
    const code = text.charCodeAt(this.#at);
    const sign = signs[code];
    if (sign) {
      this.#at++;
      return sign;
    }
    if (code === quote) return this.#string();
    if (code <= nine) return this.#numeral();
    for (const word of ['true', 'false', 'null'] as const) {
      if (text.startsWith(word, this.#at)) {
        this.#at += word.length;
        return { kind: word };
      }
    }
    return this.#numeral();
  }

  #numeral(): Token {
    shortInteger.lastIndex = this.#at;
    if (shortInteger.test(this.#text)) {
      const value = Number(this.#text.slice(this.#at, shortInteger.lastIndex));
      this.#at = shortInteger.lastIndex;
      return { kind: 'number', value };
    }
    const sticky =
      /[-+]?(?:0x[0-9a-f]+(?:\.[0-9a-f]*)?(?:p[-+]?\d+)?|inf(?:inity)?|nan|\d+\.?\d*(?:e[-+]?\d+)?|\.\d+(?:e[-+]?\d+)?)/iy;
    sticky.lastIndex = this.#at;
    const numeral = sticky.exec(this.#text)?.[0];
    const isPlain = numeral !== undefined && /^-?\d/.test(numeral) && !/x/i.test(numeral);
    const startsLikeNumber = /[-0-9]/.test(this.#text[this.#at] as string);
    if (numeral === undefined || (!isPlain && !this.#settings.decodesInvalidNumbers)) {
      return { kind: 'error', reason: startsLikeNumber ? 'invalid number' : 'invalid token' };
    }
    this.#context.surcharge(unitsPerRead + numeral.length);
    this.#at += numeral.length;
    if (/nan/i.test(numeral)) return { kind: 'number', value: NaN };
    return { kind: 'number', value: parseDouble(numeral) ?? this.#extreme(numeral) };
  }

  /** A number near or beyond the limits of a double. `Number` reads no hexadecimal fraction. */
  #extreme(numeral: string): number {
    if (!this.#context.followsSixthRevision) return Number(numeral);
    const { machine } = this.#context;
    machine.pushText(this.#state, numeral);
    const value = machine.api.lua_tonumber(this.#state, -1);
    machine.api.lua_settop(this.#state, -2);
    return value;
  }

  #string(): Token {
    const text = this.#text;
    const result = new TextBuilder(this.#context, this.#state);
    let from = ++this.#at;
    for (;;) {
      this.#at = endOfPlainText(text, this.#at);
      if (this.#at >= text.length) {
        this.#tokenAt = this.#at;
        return { kind: 'error', reason: 'unexpected end of string' };
      }
      if (text.charCodeAt(this.#at) === quote) {
        result.add(text.slice(from, this.#at++));
        return { kind: 'string', text: result };
      }
      result.add(text.slice(from, this.#at));
      const escaped = text[this.#at + 1] ?? '';
      this.#context.surcharge(escaped === 'u' ? unitsPerUnicodeEscape : unitsPerEscape);
      if (escaped === 'u') {
        const decoded = decodeUnicode(text, this.#at);
        if (decoded === null) {
          this.#tokenAt = this.#at;
          return { kind: 'error', reason: 'invalid unicode escape code' };
        }
        result.add(decoded.text);
        this.#at += decoded.length;
      } else if (escaped in unescapes) {
        result.add(unescapes[escaped] as string);
        this.#at += 2;
      } else {
        this.#tokenAt = this.#at;
        return { kind: 'error', reason: 'invalid escape code' };
      }
      from = this.#at;
    }
  }

  #fail(state: LuaStatePointer, text: string): never {
    return this.#context.machine.raise(state, text);
  }
}

function endOfPlainText(text: string, from: number): number {
  for (let at = from; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === quote || code === backslash) return at;
  }
  return text.length;
}

/** `\uXXXX`, or two of them for a surrogate pair, as UTF-8 bytes; null if it is invalid. */
function decodeUnicode(text: string, at: number): { text: string; length: number } | null {
  const unitAt = (from: number): number => {
    const digits = /^\\u([0-9a-fA-F]{4})/.exec(text.slice(from, from + 6))?.[1];
    return digits === undefined ? -1 : Number.parseInt(digits, 16);
  };
  const first = unitAt(at);
  if (first === -1 || (first >= 0xdc00 && first <= 0xdfff)) return null;
  let code = first;
  let length = 6;
  if (first >= 0xd800 && first <= 0xdbff) {
    const second = unitAt(at + 6);
    if (second < 0xdc00 || second > 0xdfff) return null;
    code = ((first & 0x3ff) << 10) + (second & 0x3ff) + 0x10000;
    length = 12;
  }
  return { text: Buffer.from(String.fromCodePoint(code)).toString('latin1'), length };
}
