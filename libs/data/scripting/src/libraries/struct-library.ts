import type { LuaStatePointer } from '../lua/lua-api.ts';
import { oneNan } from '../lua/one-nan.ts';
import type { LuaContext, LuaLibrary } from '../runtime/lua-context.ts';
import { toCLong, toInt64, withBitsOfUnsigned } from './c-integers.ts';
import {
  badArgument,
  isGiven,
  longArgument,
  numberArgument,
  refuse,
  subjectArgument,
  textArgument,
} from './library-arguments.ts';
import { TextBuilder } from './text-builder.ts';

/** Integers may have up to this many bytes. */
const integerBytesMax = 32;
const nativeAlignment = 8;

/** Bytes of the native types on 64-bit Linux. */
const sizes: Readonly<Record<string, number>> = {
  b: 1,
  B: 1,
  h: 2,
  H: 2,
  l: 8,
  L: 8,
  T: 8,
  f: 4,
  d: 8,
  x: 1,
  c: 1,
};

const isDigit = (code: number): boolean => code >= 48 && code <= 57;

interface Field {
  readonly option: string;
  readonly size: number;
  /** Padding before the field. */
  readonly padding: number;
  readonly isLittleEndian: boolean;
}

/** Work for each value. */
const unitsPerValue = 40;
const unitsPerOption = 10;

/** The global `struct` (Roberto Ierusalimschy's library). */
export class StructLibrary implements LuaLibrary {
  readonly name = 'struct';
  readonly #context: LuaContext;

  constructor(context: LuaContext) {
    this.#context = context;
  }

  readonly functions = {
    pack: (state: LuaStatePointer) => this.#pack(state),
    unpack: (state: LuaStatePointer) => this.#unpack(state),
    size: (state: LuaStatePointer) => this.#size(state),
  };

  /** The fields of a format. `position` must return the number of bytes before the next field. */
  *#fields(
    state: LuaStatePointer,
    name: string,
    format: string,
    position: () => number,
  ): Generator<Field> {
    let isLittleEndian = true;
    let alignment = 1;
    for (let at = 0; at < format.length;) {
      const option = format[at++] as string;
      const digitsAt = at;
      if ('iIc!'.includes(option)) while (isDigit(format.charCodeAt(at))) at++;
      this.#context.surcharge(unitsPerOption + at - digitsAt);
      const number = at > digitsAt ? Number(format.slice(digitsAt, at)) : null;
      if (number !== null && number > 2 ** 31 - 1) {
        this.#context.machine.raise(state, 'integral size overflow');
      }
      if (option === ' ') continue;
      if (option === '<' || option === '>') {
        isLittleEndian = option === '<';
        continue;
      }
      if (option === '!') {
        alignment = number ?? nativeAlignment;
        if (alignment === 0 || (alignment & (alignment - 1)) !== 0) {
          this.#context.machine.raise(state, 'alignment is not a power of 2');
        }
        continue;
      }
      const isInteger = option === 'i' || option === 'I';
      const size = isInteger
        ? (number ?? 4)
        : option === 'c'
          ? (number ?? 1)
          : (sizes[option] ?? 0);
      if (isInteger && size > integerBytesMax) {
        const text = `integral size ${size} is larger than limit of ${integerBytesMax}`;
        this.#context.machine.raise(state, text);
      }
      if (size === 0 && option !== 's' && option !== 'c') {
        badArgument(this.#context, state, 1, name, `invalid format option '${option}'`);
      }
      const unit = Math.min(size, alignment);
      const isAligned = unit > 1 && option !== 'c' && option !== 's' && option !== 'x';
      const padding = isAligned ? (unit - (position() & (unit - 1))) & (unit - 1) : 0;
      yield { option, size, padding, isLittleEndian };
    }
  }

  #pack(state: LuaStatePointer): number {
    const result = new TextBuilder(this.#context, state);
    let argument = 1;
    const add = (piece: string, suffix = ''): void => {
      this.#context.charge(unitsPerValue + (piece.length + suffix.length) / 16);
      result.add(piece, suffix);
    };
    const format = textArgument(this.#context, state, 1, 'pack');
    for (const field of this.#fields(state, 'pack', format, () => result.length)) {
      const { option, size, padding, isLittleEndian } = field;
      add('\0'.repeat(padding));
      if (option === 'x') add('\0');
      else if (option === 's') add(textArgument(this.#context, state, ++argument, 'pack'), '\0');
      else if (option === 'c') {
        const text = textArgument(this.#context, state, ++argument, 'pack');
        const wanted = size === 0 ? text.length : size;
        if (text.length < wanted) {
          badArgument(this.#context, state, argument + 1, 'pack', 'string too short');
        }
        add(text.slice(0, wanted));
      } else {
        this.#context.surcharge(4 * size);
        const value = numberArgument(this.#context, state, ++argument, 'pack');
        add(
          option === 'f' || option === 'd'
            ? packFloat(this.#context, value, field)
            : packInteger(this.#asSigned(value), size, isLittleEndian),
        );
      }
    }
    result.push();
    return 1;
  }

  /** C converts a number that is not negative to an `unsigned long`, which goes up to 2^64. */
  #asSigned(value: number): number {
    return this.#context.isFirstRevision ? value : withBitsOfUnsigned(value);
  }

  #unpack(state: LuaStatePointer): number {
    const { machine } = this.#context;
    const { api } = machine;
    const format = textArgument(this.#context, state, 1, 'unpack');
    const data = subjectArgument(this.#context, state, 2, 'unpack');
    const slice = (from: number, length: number): string =>
      // A position or a length can be NaN in the first revision.
      Number.isNaN(from + length) ? '' : machine.textAt(data.address + from, length);
    const start = isGiven(this.#context, state, 3)
      ? longArgument(this.#context, state, 3, 'unpack')
      : 1;
    if (start < 1) badArgument(this.#context, state, 3, 'unpack', 'offset must be 1 or greater');
    let at = Math.trunc(start) - 1;
    const results = api.lua_gettop(state);
    for (const field of this.#fields(state, 'unpack', format, () => at)) {
      const { option, padding } = field;
      let { size } = field;
      at += padding;
      if (option !== 'c') this.#context.surcharge(4 * size);
      this.#context.charge(unitsPerValue);
      if (api.lua_checkstack(state, 2) === 0) machine.raise(state, 'too many results');
      const isTooShort = at + size > data.length || at > data.length;
      if (isTooShort) badArgument(this.#context, state, 2, 'unpack', 'data string too short');
      if (option === 's') {
        // Lua puts a zero behind each string.
        const end = machine.bytes.indexOf(0, data.address + (at || 0)) - data.address;
        this.#context.surcharge((end - at) / 16);
        if (end >= data.length) machine.raise(state, 'unfinished string in data');
        machine.pushText(state, slice(at || 0, end - (at || 0)));
        at = end + 1;
        continue;
      }
      if (option === 'c') {
        if (size === 0) {
          const hasSize = api.lua_gettop(state) > results && api.lua_isnumber(state, -1) !== 0;
          if (!hasSize) machine.raise(state, "format 'c0' needs a previous size");
          const given = api.lua_tonumber(state, -1);
          size = this.#context.isFirstRevision ? Math.trunc(given) : toCLong(given);
          api.lua_settop(state, -2);
          if (size < 0 || at + size > data.length) {
            badArgument(this.#context, state, 2, 'unpack', 'data string too short');
          }
        }
        machine.pushText(state, slice(at, size));
      } else if (option !== 'x') {
        const isFloat = option === 'f' || option === 'd';
        if (isFloat && Number.isNaN(at)) refuse(this.#context, state, 'data string too short');
        const bytes = Number.isNaN(at)
          ? slice(0, Math.min(1, data.length)).repeat(size)
          : slice(at, size);
        api.lua_pushnumber(state, (isFloat ? unpackFloat : unpackInteger)(bytes, field));
      }
      at += size;
    }
    api.lua_pushnumber(state, at + 1);
    return api.lua_gettop(state) - results;
  }

  #size(state: LuaStatePointer): number {
    const { machine } = this.#context;
    const format = textArgument(this.#context, state, 1, 'size');
    let total = 0;
    for (const { option, size, padding } of this.#fields(state, 'size', format, () => total)) {
      if (option === 's') {
        badArgument(this.#context, state, 1, 'size', "option 's' has no fixed size");
      }
      if (option === 'c' && size === 0) {
        badArgument(this.#context, state, 1, 'size', "option 'c0' has no fixed size");
      }
      total += padding + size;
    }
    machine.api.lua_pushnumber(state, total);
    return 1;
  }
}

function packInteger(value: number, size: number, isLittleEndian: boolean): string {
  let rest = BigInt.asUintN(64, BigInt(toInt64(value)));
  let text = '';
  for (let i = 0; i < size; i++, rest >>= 8n) {
    const byte = String.fromCharCode(Number(rest & 0xffn));
    text = isLittleEndian ? text + byte : byte + text;
  }
  return text;
}

function unpackInteger(data: string, { option, size, isLittleEndian }: Field): number {
  let value = 0n;
  for (let i = 0; i < size; i++) {
    const byte = data.charCodeAt(isLittleEndian ? size - 1 - i : i) || 0;
    value = (value << 8n) | BigInt(byte);
  }
  const isSigned = option === option.toLowerCase();
  return Number(isSigned ? BigInt.asIntN(Math.min(size, 8) * 8, value) : BigInt.asUintN(64, value));
}

function packFloat(context: LuaContext, value: number, { size, isLittleEndian }: Field): string {
  const bytes = Buffer.alloc(size);
  if (Number.isNaN(value) && context.followsFourthRevision) bytes.set(oneNan(size));
  else if (size === 4) bytes.writeFloatLE(value);
  else bytes.writeDoubleLE(value);
  return (isLittleEndian ? bytes : bytes.reverse()).toString('latin1');
}

function unpackFloat(data: string, { size, isLittleEndian }: Field): number {
  const bytes = Buffer.from(data, 'latin1');
  if (!isLittleEndian) bytes.reverse();
  return size === 4 ? bytes.readFloatLE() : bytes.readDoubleLE();
}
