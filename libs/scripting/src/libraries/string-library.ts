import { globalsIndex, luaType, typeNames } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaContext, LuaLibrary } from '../vm/lua-context.ts';
import { compilePattern, PatternError, specialCharacters } from './pattern/compile-pattern.ts';
import type { CompiledPattern } from './pattern/compile-pattern.ts';
import { isPosition, isUnfinished, Matcher } from './pattern/matcher.ts';
import {
  formatFloat,
  formatInteger,
  formatCharacter,
  formatString,
  formatUnsigned,
  quoted,
} from './string-format.ts';
import type { Directive } from './string-format.ts';

const cachedPatternsMax = 500;
/** Work for each match that `gsub` replaces, and for each directive of `format`. */
const unitsPerReplacement = 30;
const unitsPerConversion = 70;

/** The n-th value that a C closure keeps. */
const upvalue = (number: number): number => globalsIndex - number;

interface Subject {
  readonly address: number;
  readonly length: number;
}

/**
 * Functions of `string` in place of Lua's own: pattern matching that costs work, and formats with
 * 64-bit integers.
 */
export class StringLibrary implements LuaLibrary {
  readonly name = 'string';
  readonly #context: LuaContext;
  readonly #patterns = new Map<string, CompiledPattern>();

  constructor(context: LuaContext) {
    this.#context = context;
  }

  readonly #nextMatch = (state: LuaStatePointer): number => this.#iterate(state);

  /** Functions that scripts get as results only. */
  readonly hidden = [this.#nextMatch];

  readonly functions = {
    find: (state: LuaStatePointer) => this.#search(state, 'find'),
    match: (state: LuaStatePointer) => this.#search(state, 'match'),
    gmatch: (state: LuaStatePointer) => this.#matches(state, 'gmatch'),
    gfind: (state: LuaStatePointer) => this.#matches(state, 'gfind'),
    gsub: (state: LuaStatePointer) => this.#substitute(state),
    format: (state: LuaStatePointer) => this.#format(state),
    rep: (state: LuaStatePointer) => this.#repeat(state),
  };

  #text(state: LuaStatePointer, index: number, name: string): Subject {
    const { machine } = this.#context;
    const address = machine.addressOf(state, index);
    if (address === 0) this.#badType(state, index, name, 'string');
    return { address, length: machine.lengthOfLast };
  }

  #number(state: LuaStatePointer, index: number, name: string): number {
    const { api } = this.#context.machine;
    if (api.lua_isnumber(state, index) === 0) this.#badType(state, index, name, 'number');
    return api.lua_tonumber(state, index);
  }

  #badType(state: LuaStatePointer, index: number, name: string, expected: string): never {
    const { machine } = this.#context;
    const found = typeNames[machine.api.lua_type(state, index)] ?? 'no value';
    return machine.raise(
      state,
      `bad argument #${index} to '${name}' (${expected} expected, got ${found})`,
    );
  }

  #pattern(text: string): CompiledPattern {
    this.#context.charge(text.length);
    let compiled = this.#patterns.get(text);
    if (compiled === undefined) {
      compiled = compilePattern(text);
      if (this.#patterns.size >= cachedPatternsMax) this.#patterns.clear();
      this.#patterns.set(text, compiled);
    }
    return compiled;
  }

  /** Runs a match and raises its faults as Lua errors. */
  #guard<T>(state: LuaStatePointer, run: () => T): T {
    try {
      return run();
    } catch (error) {
      if (error instanceof PatternError) return this.#context.machine.raise(state, error.message);
      throw error;
    }
  }

  #matcher({ address, length }: Subject, pattern: CompiledPattern): Matcher {
    const { machine, charge } = this.#context;
    return new Matcher(machine.bytes, address, address + length, pattern, charge);
  }

  /** Pushes capture `index`; the whole match if the pattern has no captures. */
  #pushCapture(
    state: LuaStatePointer,
    matcher: Matcher,
    index: number,
    subject: Subject,
    start: number,
    end: number,
  ): void {
    const { api } = this.#context.machine;
    const capture = matcher.captures[index];
    if (capture === undefined) {
      if (index !== 0) throw new PatternError('invalid capture index');
      api.lua_pushlstring(state, start, end - start);
    } else if (isUnfinished(capture)) throw new PatternError('unfinished capture');
    else if (isPosition(capture)) api.lua_pushnumber(state, capture.start - subject.address + 1);
    else api.lua_pushlstring(state, capture.start, capture.length);
  }

  #pushCaptures(
    state: LuaStatePointer,
    matcher: Matcher,
    subject: Subject,
    start: number,
    end: number,
    whole: boolean,
  ): number {
    const count = matcher.captures.length === 0 && whole ? 1 : matcher.captures.length;
    this.#context.machine.api.lua_checkstack(state, count);
    for (let i = 0; i < count; i++) this.#pushCapture(state, matcher, i, subject, start, end);
    return count;
  }

  #search(state: LuaStatePointer, name: 'find' | 'match'): number {
    const { machine } = this.#context;
    const { api } = machine;
    const subject = this.#text(state, 1, name);
    this.#text(state, 2, name);
    const pattern = machine.text(state, 2) as string;
    const init = api.lua_type(state, 3) > luaType.nil ? this.#number(state, 3, name) : 1;
    const offset = init < 0 ? Math.max(0, subject.length + init) : Math.max(0, init - 1);
    const from = subject.address + Math.min(Math.trunc(offset), subject.length);
    const end = subject.address + subject.length;
    const isPlain = api.lua_toboolean(state, 4) === 1 || !specialCharacters.test(pattern);
    if (name === 'find' && isPlain) {
      this.#context.charge((end - from) / 16);
      const found = machine.bytes.subarray(0, end).indexOf(pattern, from, 'latin1');
      if (found === -1) {
        api.lua_pushnil(state);
        return 1;
      }
      api.lua_pushnumber(state, found - subject.address + 1);
      api.lua_pushnumber(state, found - subject.address + pattern.length);
      return 2;
    }
    return this.#guard(state, () => {
      const compiled = this.#pattern(pattern);
      const matcher = this.#matcher(subject, compiled);
      for (let start = from; start <= end; start++) {
        const matchEnd = matcher.matchAt(start);
        if (matchEnd !== -1) {
          if (name === 'match') {
            return this.#pushCaptures(state, matcher, subject, start, matchEnd, true);
          }
          api.lua_pushnumber(state, start - subject.address + 1);
          api.lua_pushnumber(state, matchEnd - subject.address);
          return 2 + this.#pushCaptures(state, matcher, subject, start, matchEnd, false);
        }
        if (compiled.isAnchored) break;
      }
      api.lua_pushnil(state);
      return 1;
    });
  }

  #matches(state: LuaStatePointer, name: string): number {
    const { machine } = this.#context;
    const { api } = machine;
    this.#text(state, 1, name);
    this.#text(state, 2, name);
    api.lua_settop(state, 2);
    api.lua_pushnumber(state, 0);
    machine.pushFunction(state, this.#nextMatch, 3);
    return 1;
  }

  /** The function that `gmatch` returns. It keeps the text, the pattern and its position. */
  #iterate(state: LuaStatePointer): number {
    const { machine } = this.#context;
    const { api } = machine;
    const subject = this.#text(state, upvalue(1), 'gmatch');
    const pattern = machine.text(state, upvalue(2)) as string;
    const end = subject.address + subject.length;
    return this.#guard(state, () => {
      // A `^` has no special meaning here.
      const items = pattern.startsWith('^') ? `%${pattern}` : pattern;
      const matcher = this.#matcher(subject, this.#pattern(items));
      const from = subject.address + api.lua_tonumber(state, upvalue(3));
      for (let start = from; start <= end; start++) {
        const matchEnd = matcher.matchAt(start);
        if (matchEnd === -1) continue;
        const next = matchEnd === start ? matchEnd + 1 : matchEnd;
        api.lua_pushnumber(state, next - subject.address);
        api.lua_replace(state, upvalue(3));
        return this.#pushCaptures(state, matcher, subject, start, matchEnd, true);
      }
      return 0;
    });
  }

  #substitute(state: LuaStatePointer): number {
    const { machine } = this.#context;
    const { api } = machine;
    const subject = this.#text(state, 1, 'gsub');
    this.#text(state, 2, 'gsub');
    const type = api.lua_type(state, 3);
    const isText = type === luaType.string || type === luaType.number;
    if (!isText && type !== luaType.table && type !== luaType.function) {
      machine.raise(state, "bad argument #3 to 'gsub' (string/function/table expected)");
    }
    const limit = api.lua_type(state, 4) > luaType.nil ? this.#number(state, 4, 'gsub') : Infinity;
    const replacement = isText ? (machine.text(state, 3) as string) : null;
    const end = subject.address + subject.length;
    return this.#guard(state, () => {
      const compiled = this.#pattern(machine.text(state, 2) as string);
      let matcher = this.#matcher(subject, compiled);
      const pieces: string[] = [];
      let copied = subject.address;
      let count = 0;
      for (let at = subject.address; count < limit && at <= end;) {
        const matchEnd = matcher.matchAt(at);
        if (matchEnd !== -1) {
          count++;
          this.#context.charge(unitsPerReplacement);
          pieces.push(machine.textAt(copied, at - copied));
          pieces.push(this.#replacementOf(state, matcher, subject, at, matchEnd, replacement));
          copied = matchEnd;
          // A function may have made the memory grow.
          if (replacement === null) matcher = this.#matcher(subject, compiled);
        }
        at = matchEnd > at ? matchEnd : at + 1;
        if (compiled.isAnchored) break;
      }
      pieces.push(machine.textAt(copied, end - copied));
      const result = pieces.join('');
      this.#context.charge(result.length / 16);
      machine.pushText(state, result);
      api.lua_pushnumber(state, count);
      return 2;
    });
  }

  #replacementOf(
    state: LuaStatePointer,
    matcher: Matcher,
    subject: Subject,
    start: number,
    end: number,
    replacement: string | null,
  ): string {
    const { machine } = this.#context;
    const { api } = machine;
    const whole = (): string => machine.textAt(start, end - start);
    if (replacement !== null) {
      if (!replacement.includes('%')) return replacement;
      return replacement.replace(/%([\s\S]?)/g, (_, escaped: string) => {
        // C finds the terminating zero there.
        if (escaped === '') return '\0';
        if (!/[0-9]/.test(escaped)) return escaped;
        if (escaped === '0') return whole();
        this.#pushCapture(state, matcher, Number(escaped) - 1, subject, start, end);
        const text = machine.text(state, -1) as string;
        api.lua_settop(state, -2);
        return text;
      });
    }
    if (api.lua_type(state, 3) === luaType.table) {
      this.#pushCapture(state, matcher, 0, subject, start, end);
      api.lua_gettable(state, 3);
    } else {
      api.lua_pushvalue(state, 3);
      const captures = this.#pushCaptures(state, matcher, subject, start, end, true);
      api.lua_call(state, captures, 1);
    }
    const type = api.lua_type(state, -1);
    const isKept =
      type === luaType.nil || (type === luaType.boolean && !api.lua_toboolean(state, -1));
    const text = isKept ? whole() : machine.text(state, -1);
    if (text === null) {
      throw new PatternError(`invalid replacement value (a ${typeNames[type]})`);
    }
    api.lua_settop(state, -2);
    return text;
  }

  #repeat(state: LuaStatePointer): number {
    const { machine } = this.#context;
    this.#text(state, 1, 'rep');
    const text = machine.text(state, 1) as string;
    const count = Math.max(0, Math.trunc(this.#number(state, 2, 'rep')));
    this.#context.charge((text.length * count) / 64);
    if (text.length * count > machine.textBytesMax) machine.raise(state, 'not enough memory');
    machine.pushText(state, text.repeat(text === '' ? 0 : count));
    return 1;
  }

  #format(state: LuaStatePointer): number {
    const { machine } = this.#context;
    this.#text(state, 1, 'format');
    const format = machine.text(state, 1) as string;
    let argument = 1;
    const result = format.replace(
      /%(?:%|([-+ #0]*)(\d*)(?:\.(\d*))?([\s\S]?))/g,
      (
        all,
        flags: string | undefined,
        width: string,
        precision: string | undefined,
        conversion,
      ) => {
        if (flags === undefined) return '%';
        if (flags.length > 5) machine.raise(state, 'invalid format (repeated flags)');
        if (width.length > 2 || (precision ?? '').length > 2) {
          machine.raise(state, 'invalid format (width or precision too long)');
        }
        this.#context.charge(unitsPerConversion);
        const directive = {
          flags,
          width: Number(width),
          precision: precision === undefined ? null : Number(precision),
          conversion: String(conversion),
        };
        if (++argument > machine.api.lua_gettop(state)) {
          machine.raise(state, `bad argument #${argument} to 'format' (no value)`);
        }
        return this.#formatOne(state, argument, directive);
      },
    );
    this.#context.charge(result.length / 16);
    machine.pushText(state, result);
    return 1;
  }

  #formatOne(state: LuaStatePointer, index: number, directive: Directive): string {
    const { machine } = this.#context;
    const { conversion } = directive;
    switch (conversion) {
      case 'c':
        return formatCharacter(this.#number(state, index, 'format'), directive);
      case 'd':
      case 'i':
        return formatInteger(this.#number(state, index, 'format'), directive);
      case 'o':
      case 'u':
      case 'x':
      case 'X':
        return formatUnsigned(this.#number(state, index, 'format'), directive);
      case 'e':
      case 'E':
      case 'f':
      case 'g':
      case 'G':
        return formatFloat(this.#number(state, index, 'format'), directive);
      case 'q':
        this.#text(state, index, 'format');
        return quoted(machine.text(state, index) as string);
      case 's':
        this.#text(state, index, 'format');
        return formatString(machine.text(state, index) as string, directive);
      default:
        return machine.raise(state, `invalid option '%${conversion}' to 'format'`);
    }
  }
}
